package org.estafette.training.method;

import java.util.Optional;
import org.estafette.algorithm.data.DataOrder;
import org.estafette.algorithm.data.DataOrderProvider;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.data.PartitionProvider;
import org.estafette.algorithm.mailbox.Mailbox;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.algorithm.outer.AveragingOuter;
import org.estafette.algorithm.outer.DelayedNesterov;
import org.estafette.algorithm.outer.OuterOptimizer;
import org.estafette.algorithm.outer.OuterProvider;
import org.estafette.algorithm.outer.PhasedOuter;
import org.estafette.algorithm.outer.RuleTraits;
import org.estafette.algorithm.outer.StalenessPolicy;
import org.estafette.algorithm.outer.StalenessProvider;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.pace.ShardChoice;
import org.estafette.algorithm.pace.ShardChoiceProvider;
import org.estafette.algorithm.robust.Aggregation;
import org.estafette.algorithm.robust.AggregationProvider;
import org.estafette.algorithm.robust.RobustBuffer;
import org.estafette.algorithm.scheduler.fixed.StepWeight;
import org.estafette.algorithm.server.ServerPlan;
import org.estafette.algorithm.train.EstimatedGradients;
import org.estafette.algorithm.train.GradientSource;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.algorithm.train.InnerOptimizerProvider;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.PortableOptimizer;
import org.estafette.algorithm.train.PushPreparation;
import org.estafette.algorithm.train.RoundStages;
import org.estafette.algorithm.train.ScaledRate;
import org.estafette.algorithm.train.TrainerOptions;
import org.estafette.memory.Precision;
import org.estafette.notice.Texts;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.MethodChoice;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.key.UserClasses;
import org.estafette.training.config.section.InnerSection;
import org.estafette.training.config.section.LocalStepsSection;
import org.estafette.training.config.section.OuterSection;
import org.estafette.training.config.section.ScheduleSection;
import org.estafette.training.config.setting.ConfigException;
import org.jspecify.annotations.Nullable;

/** Creates the methods that a configuration names. */
public final class ConfiguredMethods {

  private ConfiguredMethods() {}

  /** The outer optimizer, with the phases of a round if the inner optimizer needs several. */
  public static OuterOptimizer outer(RunConfig config, long length, Precision precision) {
    OuterOptimizer rule = rule(config, length, precision, config.server().outer().workers());
    return phases(config, length, precision)
        .<OuterOptimizer>map(phases -> new PhasedOuter(phases, rule))
        .orElse(rule);
  }

  /** Whether a round takes several exchanges. */
  public static boolean hasPhases(RunConfig config) {
    return phases(config, 1, Precision.FLOAT32).isPresent();
  }

  private static Optional<RoundStages> phases(RunConfig config, long length, Precision precision) {
    return MethodKind.INNER.create(
        config.inner().optimizer(),
        (provider, values) -> provider.stages(values, length, precision));
  }

  /** The outer rule of a server that gets {@code workers} pushes while each worker sends one. */
  public static OuterOptimizer rule(
      RunConfig config, long length, Precision precision, int workers) {
    OuterSection o = config.server().outer();
    OuterProvider rule = MethodKind.OUTER.provider(o.rule());
    OuterProvider.Request request = request(o, rule, length, precision, workers);
    return UserClasses.call(
        MethodKind.OUTER.key(),
        o.rule().name(),
        () -> {
          OuterOptimizer plain = rule.create(request);
          OuterOptimizer aggregated =
              o.mean() || config.synchronous()
                  ? plain
                  : new RobustBuffer(
                      rule.stepOfBuffer().orElseThrow().create(request),
                      aggregation(config, plain.period()),
                      plain.period(),
                      length,
                      precision);
          return o.average() == 0
              ? aggregated
              : new AveragingOuter(aggregated, o.average(), length, precision);
        });
  }

  private static OuterProvider.Request request(
      OuterSection o, OuterProvider rule, long length, Precision precision, int workers) {
    return new OuterProvider.Request(
        length,
        precision,
        o.rate(),
        o.momentum(),
        o.weightDecay(),
        o.rule().options(),
        workers,
        MethodKind.OUTER.values(o.rule(), rule));
  }

  /** The mailbox that goes with the outer rule. */
  static Mailbox mailboxOfRule(RunConfig config) {
    OuterSection o = config.server().outer();
    return MethodKind.OUTER.provider(o.rule()) instanceof DelayedNesterov.Provider nesterov
        ? nesterov.rule(request(o, nesterov, 1, Precision.FLOAT32, o.workers()))
        : Mailbox.ON_ARRIVAL;
  }

  /** One momentum period for asynchronous rules that average over a period, otherwise one. */
  public static int mailboxPeriod(RunConfig config) {
    return config.strategyKind() == StrategyKind.ASYNC
            && MethodKind.OUTER.provider(config.server().outer().rule()).averages()
        ? outer(config, 1, Precision.FLOAT32).period()
        : 1;
  }

  public static Aggregation aggregation(RunConfig config) {
    return aggregation(config, config.workers().count());
  }

  /**
   * The configured aggregation rule.
   *
   * @param pushes number of pushes that are aggregated at a time
   * @throws ConfigException if the rule needs more pushes than that
   */
  private static Aggregation aggregation(RunConfig config, int pushes) {
    MethodChoice rule = config.server().outer().aggregation();
    Aggregation aggregation = MethodKind.AGGREGATION.create(rule, AggregationProvider::create);
    if (!config.server().outer().mean() && pushes < aggregation.least()) {
      String key = config.synchronous() ? "workers.count" : "outer.period";
      throw ConfigException.formatted(
          "estafette.outer.aggregation.rule = %s with %s = %d; expected at least %d pushes (krum:"
              + " 2·byzantine + 3), or another rule",
          rule.name(), key, pushes, aggregation.least());
    }
    return aggregation;
  }

  public static StalenessPolicy staleness(RunConfig config) {
    return MethodKind.STALENESS.create(
        config.server().staleness().policy(), StalenessProvider::create);
  }

  public static ShardChoice shardChoice(RunConfig config) {
    return MethodKind.SHARD_CHOICE.create(config.shards().choice(), ShardChoiceProvider::create);
  }

  public static Partition partition(RunConfig config) {
    return MethodKind.PARTITION.create(config.data().partition(), PartitionProvider::create);
  }

  public static LocalSteps localSteps(RunConfig config) {
    LocalStepsSection h = config.localSteps();
    return MethodKind.LOCAL_STEPS.create(
        h.schedule(), (provider, values) -> provider.create(h.count(), values));
  }

  public static TrainerOptions trainer(
      RunConfig config, long budget, @Nullable PushPreparation preparation) {
    InnerSection i = config.inner();
    return new TrainerOptions(
        optimizer(config),
        rate(config, budget),
        i.clip(),
        i.reset(),
        localSteps(config).updates(),
        preparation);
  }

  /** The name of the inner optimizer, as users see it. */
  public static String optimizerName(RunConfig config) {
    return ConfiguredPeers.optimizer(config).isPresent()
        ? "the optimizer of " + config.peers().method().name()
        : config.inner().optimizer().name();
  }

  /** The inner optimizer, with its source of gradients. */
  public static InnerOptimizer optimizer(RunConfig config) {
    MethodChoice choice = config.inner().optimizer();
    InnerOptimizer optimizer = MethodKind.INNER.create(choice, InnerOptimizerProvider::create);
    InnerOptimizer chosen = ConfiguredPeers.optimizer(config).orElse(optimizer);
    MethodChoice gradient = config.inner().gradient();
    Optional<PortableOptimizer> source =
        MethodKind.GRADIENT.create(gradient, GradientSource::create);
    if (source.isPresent() && chosen.choosesGradients()) {
      throw ConfigException.formatted(
          "estafette.inner.gradient.source = %s with inner.optimizer = %s (expected source ="
              + " backpropagation, or an optimizer that takes one gradient per step, such as"
              + " sgd)",
          gradient.name(), choice.name());
    }
    return source.<InnerOptimizer>map(own -> new EstimatedGradients(chosen, own)).orElse(chosen);
  }

  /**
   * Checks that the rounds are long enough for the inner optimizer.
   *
   * @throws ConfigException if some parameters would never be updated
   */
  public static void checkRounds(RunConfig config) {
    int period = optimizer(config).period();
    int steps = config.localSteps().count();
    if (config.inner().reset() && steps < period) {
      throw ConfigException.formatted(
          "estafette.inner.state = reset with local-steps.count = %d (expected at least %d, or"
              + " state = keep: %s moves some parameters only every %d steps)",
          steps, period, config.inner().optimizer().name(), period);
    }
  }

  /** The position in the schedule at which a run of that many local steps ends. */
  public static double scheduleSteps(RunConfig config, long budget) {
    boolean perShard = config.schedule().perShard();
    return Math.max(2, perShard ? (double) budget / config.shards().count() : budget);
  }

  public static LearningRate rate(RunConfig config, long budget) {
    ScheduleSection s = config.schedule();
    double total = scheduleSteps(config, budget);
    LearningRate rate =
        MethodKind.LEARNING_RATE.create(
            s.kind(), (provider, values) -> provider.create(config.inner().rate(), total, values));
    return s.scaling() == 1 || s.perShard()
        ? rate
        : new ScaledRate(rate, s.scaling() * config.inner().rate());
  }

  /**
   * Creates the configured rules and the user's classes once, so that mistakes are reported before
   * anything is started.
   *
   * @throws ConfigException if one of them cannot be used
   */
  public static void check(RunConfig config) {
    outer(config, 1, Precision.FLOAT32);
    aggregation(config);
    staleness(config);
    shardChoice(config);
    if (config.server().outer().byAgreement() && !config.withoutServer()) {
      checkAgreement(config);
    }
  }

  private static void checkAgreement(RunConfig config) {
    OuterSection outer = config.server().outer();
    if (!outer.mean() || config.ownStrategy().named() || localSteps(config).updates() > 0) {
      throw new ConfigException(
          "estafette.outer.weight = by-agreement gives each push a weight of its own"
              + " (expected outer.aggregation.rule = mean, a built-in strategy and no"
              + " global batch); choose another outer.weight");
    }
  }

  /**
   * How far one push moves the server's parameters, as a multiple of the push; NaN if the rule is
   * not linear.
   */
  public static double displacement(RunConfig config) {
    return outer(config, 1, Precision.FLOAT32).displacement(weight(config));
  }

  /**
   * The gain G = K·w·lr/(1−β), adapted for rules that average N pushes: how far the model moves if
   * each worker pushes once. 1 without a server, where the mean model moves by the mean of the
   * workers' steps. With weights by agreement, it holds only if all pushes point the same way. NaN
   * if a user's mailbox weighs them.
   */
  public static double gain(RunConfig config) {
    if (config.withoutServer()) {
      return 1;
    }
    if (ConfiguredMailbox.hasOwnMethod(config)) {
      return Double.NaN;
    }
    OuterOptimizer outer = outer(config, 1, Precision.FLOAT32);
    // Weights by agreement make up for a rule that divides each push.
    int divisor = config.server().outer().byAgreement() ? RuleTraits.of(outer).divisor() : 1;
    return config.synchronous() && config.server().outer().weight() != ServerPlan.BY_STEPS
        ? outer.displacement(divisor)
        : config.workers().count() * outer.displacement(divisor * weight(config));
  }

  /**
   * The gain as users see it; empty if no single figure is true. Weights by agreement change while
   * the run trains, and a rule like AdamW is not linear.
   */
  public static Optional<String> gainText(RunConfig config, double gain) {
    return config.server().outer().byAgreement() || !Double.isFinite(gain)
        ? Optional.empty()
        : Optional.of(Texts.format("gain G = %.2f", gain));
  }

  /** The weight of a push if all workers are equally fast. */
  private static double weight(RunConfig config) {
    double weight = config.server().outer().weight();
    int workers = config.workers().count();
    if (weight == ServerPlan.BY_STEPS) {
      double steps = (double) workers * localSteps(config).fastest();
      return config.rewards().enabled() && !config.synchronous()
          ? StepWeight.withRewards(steps, 1.0 / workers)
          : StepWeight.of(steps, 1.0 / workers);
    }
    return Double.isNaN(weight) || weight == ServerPlan.BY_AGREEMENT ? 1.0 / workers : weight;
  }

  public static DataOrder order(RunConfig config) {
    return MethodKind.ORDER.create(config.data().order(), DataOrderProvider::create);
  }
}
