package org.estafette.actor.run;

import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import org.estafette.actor.config.ConfigException;
import org.estafette.actor.config.InnerSection;
import org.estafette.actor.config.LocalStepsSection;
import org.estafette.actor.config.MethodChoice;
import org.estafette.actor.config.MethodKind;
import org.estafette.actor.config.OuterSection;
import org.estafette.actor.config.PrivacySection;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.config.ScheduleSection;
import org.estafette.actor.config.StalenessSection;
import org.estafette.actor.config.UserClasses;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.guard.GuardPlan;
import org.estafette.algorithm.loss.LossModel;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.outer.AveragingOuter;
import org.estafette.algorithm.outer.OuterOptimizer;
import org.estafette.algorithm.outer.OuterProvider;
import org.estafette.algorithm.outer.StagedOuter;
import org.estafette.algorithm.outer.StalenessPolicy;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.pace.ShardChoice;
import org.estafette.algorithm.robust.Aggregation;
import org.estafette.algorithm.robust.RobustBuffer;
import org.estafette.algorithm.server.ServerPlan;
import org.estafette.algorithm.server.StepWeight;
import org.estafette.algorithm.train.EstimatedGradients;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.PortableOptimizer;
import org.estafette.algorithm.train.PushPreparation;
import org.estafette.algorithm.train.RoundStages;
import org.estafette.algorithm.train.StepScale;
import org.estafette.algorithm.train.TrainerOptions;
import org.estafette.memory.Precision;
import org.jspecify.annotations.Nullable;

/** Creates the algorithms of a run with a server from its configuration. */
final class ConfiguredMethods {
  /** Fraction of a round that an exchange must take for {@code overlap = auto} to overlap it. */
  private static final double OVERLAP_THRESHOLD = 0.1;

  private ConfiguredMethods() {}

  /** The outer optimizer, with the stages of a round if the inner optimizer needs several. */
  static OuterOptimizer outer(RunConfig config, long length, Precision precision) {
    OuterOptimizer rule = rule(config, length, precision, config.outer().workers());
    return stages(config, length, precision)
        .<OuterOptimizer>map(stages -> new StagedOuter(stages, rule))
        .orElse(rule);
  }

  /** Whether a round takes several exchanges. */
  static boolean hasStages(RunConfig config) {
    return stages(config, 1, Precision.FLOAT32).isPresent();
  }

  private static Optional<RoundStages> stages(RunConfig config, long length, Precision precision) {
    MethodChoice inner = config.inner().optimizer();
    return MethodKind.INNER.make(
        inner,
        provider -> provider.stages(MethodKind.INNER.values(inner, provider), length, precision));
  }

  /**
   * @param workers pushes that arrive while each worker sends one
   */
  static OuterOptimizer rule(RunConfig config, long length, Precision precision, int workers) {
    OuterSection o = config.outer();
    OuterProvider rule = MethodKind.OUTER.provider(o.rule());
    OuterProvider.Request request =
        new OuterProvider.Request(
            length,
            precision,
            o.rate(),
            o.momentum(),
            o.weightDecay(),
            o.rule().options(),
            workers,
            MethodKind.OUTER.values(o.rule(), rule));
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
              : new AveragingOuter(
                  aggregated, o.average(), AveragingOuter.Start.RAMP, length, precision);
        });
  }

  /**
   * Pushes that may wait together in the server's mailbox: one momentum period for rules that
   * average over a period, otherwise one.
   */
  static int mailboxPeriod(RunConfig config) {
    return config.strategyKind() == StrategyKind.ASYNC
            && MethodKind.OUTER.provider(config.outer().rule()).averages()
        ? outer(config, 1, Precision.FLOAT32).period()
        : 1;
  }

  /** How the pushes of a round are aggregated. */
  static Aggregation aggregation(RunConfig config) {
    return aggregation(config, config.workers().count());
  }

  /**
   * The configured aggregation rule.
   *
   * @param pushes number of pushes that are aggregated at a time
   * @throws ConfigException if the rule needs more pushes than that
   */
  private static Aggregation aggregation(RunConfig config, int pushes) {
    MethodChoice rule = config.outer().aggregation();
    Aggregation aggregation =
        MethodKind.AGGREGATION.make(
            rule, provider -> provider.create(MethodKind.AGGREGATION.values(rule, provider)));
    if (!config.outer().mean() && pushes < aggregation.least()) {
      throw new ConfigException(
          "estafette.outer.aggregation.rule = "
              + rule.name()
              + " with "
              + (config.synchronous() ? "workers.count = " : "outer.period = ")
              + pushes
              + "; expected at least "
              + aggregation.least()
              + " pushes (krum: 2·byzantine + 3), or another rule");
    }
    return aggregation;
  }

  private static GuardPlan guard(RunConfig config) {
    // Vectors from different stages of a round have no common norm or direction. And with privacy,
    // judging one push by the others would leak information about them.
    boolean comparable =
        stages(config, 1, Precision.FLOAT32).isEmpty()
            && !config.privacy().differentiallyPrivate()
            && !config.privacy().masked();
    GuardPlan guard = config.paths().enabled() ? config.guard().withoutOutliers() : config.guard();
    return comparable ? guard : guard.withoutComparing();
  }

  /** The user's own strategy. */
  static Strategy strategy(RunConfig config) {
    return UserClasses.instantiate(
        config.ownStrategy().className(), Strategy.class, "strategy", "async, sync, relay, gossip");
  }

  static ServerPlan plan(RunConfig config, long run, long budget, long[] shardSizes) {
    StalenessSection s = config.staleness();
    StalenessPolicy policy = staleness(config);
    if (s.max().isPresent()) {
      policy = new StalenessPolicy.Threshold(s.max().getAsLong(), policy);
    }
    LocalSteps steps = localSteps(config);
    ShardChoice choice = EpochRules.apply(config) ? new ShardChoice.Shared() : shardChoice(config);
    return new ServerPlan(
        run,
        config.outer().weight(),
        policy,
        s.compensation(),
        steps,
        config.grace().window(),
        choice,
        shardSizes,
        budget,
        config.schedule().scope(),
        config.seed(),
        guard(config),
        switch (config.exchange().overlap()) {
          case OFF -> Double.POSITIVE_INFINITY;
          case AUTO -> OVERLAP_THRESHOLD;
          case ON -> 0;
        },
        rate(config, budget),
        stepScale(config));
  }

  private static StepScale stepScale(RunConfig config) {
    // Scripts have their own schedules, and a region's server does not know the length of the run.
    boolean follows =
        !config.model().external() && !config.regions().enabled() && !config.ownStrategy().named();
    return follows ? optimizer(config).stepScale() : StepScale.UNKNOWN;
  }

  private static StalenessPolicy staleness(RunConfig config) {
    MethodChoice choice = config.staleness().policy();
    return MethodKind.STALENESS.make(
        choice, provider -> provider.create(MethodKind.STALENESS.values(choice, provider)));
  }

  private static ShardChoice shardChoice(RunConfig config) {
    MethodChoice choice = config.shards().choice();
    return MethodKind.SHARD_CHOICE.make(
        choice, provider -> provider.create(MethodKind.SHARD_CHOICE.values(choice, provider)));
  }

  static Partition partition(RunConfig config) {
    MethodChoice choice = config.data().partition();
    return MethodKind.PARTITION.make(
        choice, provider -> provider.create(MethodKind.PARTITION.values(choice, provider)));
  }

  static LocalSteps localSteps(RunConfig config) {
    LocalStepsSection h = config.localSteps();
    return MethodKind.LOCAL_STEPS.make(
        h.schedule(),
        provider ->
            provider.create(h.count(), MethodKind.LOCAL_STEPS.values(h.schedule(), provider)));
  }

  static TrainerOptions trainer(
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

  /** What takes the local steps, for users. */
  static String optimizerName(RunConfig config) {
    return ConfiguredPeers.optimizer(config).isPresent()
        ? "the optimizer of " + config.peers().method().name()
        : config.inner().optimizer().name();
  }

  private static InnerOptimizer optimizer(RunConfig config) {
    MethodChoice choice = config.inner().optimizer();
    InnerOptimizer optimizer =
        MethodKind.INNER.make(
            choice, provider -> provider.create(MethodKind.INNER.values(choice, provider)));
    InnerOptimizer chosen = ConfiguredPeers.optimizer(config).orElse(optimizer);
    MethodChoice gradient = config.inner().gradient();
    Optional<PortableOptimizer> source =
        MethodKind.GRADIENT.make(
            gradient, provider -> provider.create(MethodKind.GRADIENT.values(gradient, provider)));
    if (source.isPresent() && chosen.choosesGradients()) {
      throw new ConfigException(
          String.format(
              Locale.ROOT,
              "estafette.inner.gradient.source = %s with inner.optimizer = %s (expected source ="
                  + " backpropagation, or an optimizer that takes one gradient per step, such as"
                  + " sgd)",
              gradient.name(),
              choice.name()));
    }
    return source.<InnerOptimizer>map(own -> new EstimatedGradients(chosen, own)).orElse(chosen);
  }

  /**
   * Checks that the model can learn from the configured gradients.
   *
   * @throws ConfigException if it cannot
   */
  static void checkGradients(RunConfig config, Supplier<Model> models) {
    MethodChoice gradient = config.inner().gradient();
    if (!MethodKind.GRADIENT.provider(gradient).forwardOnly()) {
      return;
    }
    try (Model model = models.get()) {
      if (model instanceof LossModel loss
          && !loss.trainsWithoutBackwardPass()
          && loss.model().trainsWithoutBackwardPass()) {
        throw new ConfigException(
            "estafette.inner.gradient.source = "
                + gradient.name()
                + " has losses of its own (expected loss.kind = cross-entropy); leave out --loss");
      }
      if (!model.trainsWithoutBackwardPass()) {
        throw new ConfigException(
            String.format(
                Locale.ROOT,
                "estafette.inner.gradient.source = %s with model.kind = %s (expected mlp, or a"
                    + " model of your own that learns without a backward pass)",
                gradient.name(),
                config.model().kind().name()));
      }
    }
  }

  /**
   * Checks that the local-step schedule and the inner optimizer can be used as configured.
   *
   * @param inProcesses whether external processes take the steps
   * @throws ConfigException if they cannot, or if some parameters would never be updated
   */
  static void checkRounds(RunConfig config, boolean inProcesses) {
    if (inProcesses && localSteps(config).updates() > 0) {
      throw new ConfigException(
          "estafette.local-steps.schedule = "
              + config.localSteps().schedule().name()
              + " with external training processes (expected another schedule: these processes take"
              + " one step per batch)");
    }
    int period = optimizer(config).period();
    int steps = config.localSteps().count();
    if (config.inner().reset() && steps < period) {
      throw new ConfigException(
          String.format(
              Locale.ROOT,
              "estafette.inner.state = reset with local-steps.count = %d (expected at least %d, or"
                  + " state = keep: %s moves some parameters only every %d steps)",
              steps,
              period,
              config.inner().optimizer().name(),
              period));
    }
  }

  /** The position in the schedule at which a run of that many local steps ends. */
  static double scheduleSteps(RunConfig config, long budget) {
    boolean perShard = config.schedule().perShard();
    return Math.max(2, perShard ? (double) budget / config.shards().count() : budget);
  }

  private static LearningRate rate(RunConfig config, long budget) {
    ScheduleSection s = config.schedule();
    double total = scheduleSteps(config, budget);
    return MethodKind.LEARNING_RATE.make(
        s.kind(),
        provider ->
            provider.create(
                config.inner().rate(), total, MethodKind.LEARNING_RATE.values(s.kind(), provider)));
  }

  /**
   * Creates the configured rules and the user's classes once, so that mistakes are reported before
   * anything is started.
   *
   * @throws ConfigException if one of them cannot be used
   */
  static void check(RunConfig config) {
    outer(config, 1, Precision.FLOAT32);
    aggregation(config);
    staleness(config);
    shardChoice(config);
    if (config.ownStrategy().named()) {
      strategy(config);
    }
  }

  /**
   * Checks an inner optimizer whose rounds take several exchanges, in a run of any strategy.
   *
   * @throws ConfigException if the run rules these out
   */
  static void checkStages(RunConfig config) {
    String conflict = hasStages(config) ? conflictWithStages(config) : null;
    if (conflict != null) {
      throw new ConfigException(
          String.format(
              Locale.ROOT,
              "estafette.inner.optimizer = %s exchanges several vectors per round, which is"
                  + " incompatible with %s",
              config.inner().optimizer().name(),
              conflict));
    }
  }

  /** The first setting that rules out rounds with several stages; null if there is none. */
  private static @Nullable String conflictWithStages(RunConfig config) {
    if (!config.synchronous() || config.ownStrategy().named()) {
      return "strategy = "
          + config.source().getString("estafette.strategy")
          + " (expected sync); one exchange is enough with inner.global = false, unless"
          + " inner.search = global";
    }
    if (!config.exchange().codec().name().equals("none")) {
      return "exchange.codec = " + config.exchange().codec().name() + " (expected none)";
    }
    if (config.outer().clip().active()) {
      return "outer.clip (expected none)";
    }
    if (config.model().external()) {
      return "model.kind = process (expected a model that runs inside the workers)";
    }
    PrivacySection privacy = config.privacy();
    if (privacy.differentiallyPrivate() || privacy.masked() || !privacy.personal().isEmpty()) {
      return "the privacy settings (expected their defaults)";
    }
    return null;
  }

  /**
   * How far one push moves the server's parameters, as a multiple of the push; NaN if the rule is
   * not linear.
   */
  static double displacement(RunConfig config) {
    return outer(config, 1, Precision.FLOAT32).displacement(weight(config));
  }

  /**
   * The gain G = K · displacement of one push: how far the model moves if each worker pushes once.
   */
  static double gain(RunConfig config, OuterOptimizer outer) {
    int workers = config.workers().count();
    return config.synchronous() && config.outer().weight() != ServerPlan.BY_STEPS
        ? outer.displacement(1)
        : workers * outer.displacement(weight(config));
  }

  /** The weight of a push if all workers are equally fast. */
  private static double weight(RunConfig config) {
    double weight = config.outer().weight();
    int workers = config.workers().count();
    if (weight == ServerPlan.BY_STEPS) {
      return StepWeight.of((double) workers * localSteps(config).fastest(), 1.0 / workers);
    }
    return Double.isNaN(weight) ? 1.0 / workers : weight;
  }
}
