package org.estafette.training.config.rule;

import static org.estafette.training.config.rule.Rule.choose;
import static org.estafette.training.config.rule.Rule.compute;
import static org.estafette.training.config.rule.Rule.keep;
import static org.estafette.training.config.rule.Rule.replace;
import static org.estafette.training.config.rule.Rule.twoDigits;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.algorithm.outer.OuterProvider;
import org.estafette.memory.Precision;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.config.key.MethodChoice;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.key.SectionReader;
import org.estafette.training.config.section.DataSection;
import org.estafette.training.config.section.InnerSection;
import org.estafette.training.config.section.ModelSection;
import org.estafette.training.config.section.RunKeys;
import org.estafette.training.config.section.ScheduleSection;

/**
 * What tuning chooses: Muon, few local steps, pushes that weigh by speed, and compression where the
 * link is slow. The first rule that applies to an open key fills it, and later rules see its value.
 */
public final class TuningRules {

  /** The largest rate / (1 − momentum) that does not overshoot in rounds of a few steps. */
  private static final double GAIN = 2;

  /** A step is small below this many tokens. Larger steps do better with the usual momentum. */
  static final int SMALL_STEP = 128;

  static final String COUNT = "local-steps.count";
  static final String SCHEDULE = "local-steps.schedule";

  static final String FASTEST_PRECISION = "a fine-tune takes the fastest precision of each device";

  private static final String FEW_STEPS =
      "workers that synchronize often learn more from each step";
  private static final String SHORT_AS_POSSIBLE =
      "workers learn best if they synchronize as often as the network allows";

  private static final List<Rule> SHORT_ROUNDS =
      List.of(
          compute(COUNT, _ -> true, TuningRules::shortRound, FEW_STEPS).detail(),
          choose(SCHEDULE, "by-cost", _ -> true, SHORT_AS_POSSIBLE).listed());

  /** What {@code local-steps.count = auto} means, with or without tuning. */
  static final List<Rule> AUTOMATIC_ROUNDS =
      Rule.when(
          run -> run.is(COUNT, "auto"),
          List.of(
              replace(SCHEDULE, run -> run.is(SCHEDULE, "auto"), _ -> "by-cost", SHORT_AS_POSSIBLE)
                  .listed(),
              replace(COUNT, _ -> true, TuningRules::shortRound, FEW_STEPS).detail()));

  private static final List<Rule> OTHER_ROUNDS =
      List.of(
          keep(
                  COUNT,
                  TuningRules::resets,
                  "an optimizer whose state is reset every round needs this many local steps")
              .listed(),
          keep(
                  COUNT,
                  run -> run.isGiven("local-steps.least") && isAsync(run),
                  "the number of local steps needs room above local-steps.least")
              .listed());

  private static final List<Rule> OPTIMIZER =
      List.of(
          choose("inner.optimizer", "muon", run -> true, "Muon needs at most half of AdamW's steps")
              .listed(),
          RateRules.MUON,
          choose(
                  "inner.momentum",
                  0.95,
                  TuningRules::crowdTakesSmallSteps,
                  "momentum must span more steps if they have so few tokens")
              .detail(),
          choose(
                  "inner.beta1",
                  0.4,
                  run -> tunesMuon(run) && CrowdRules.isCrowd(run),
                  "stale updates act like momentum of their own")
              .detail(),
          choose(
                  "inner.weight-decay",
                  0.03,
                  run -> tunesMuon(run) && CrowdRules.isCrowd(run),
                  "every worker's update decays the weights, and together they would forget too"
                      + " soon")
              .detail(),
          choose(
                  "inner.momentum",
                  0.9,
                  TuningRules::tunesMuon,
                  "this momentum suits Muon with few local steps")
              .detail(),
          choose(
                  "inner.beta1",
                  0.7,
                  TuningRules::tunesMuon,
                  "AdamW's usual beta1 would have a slow worker follow gradients of many rounds"
                      + " ago")
              .detail());

  private static final List<Rule> MERGING =
      List.of(
          choose(
                  "outer.rule",
                  "sgd",
                  Draft::hasServer,
                  "outer momentum overshoots with so few local steps%s")
              .naming(
                  run -> CrowdRules.byAgreement(run) ? "; long rounds get delayed Nesterov" : "")
              .listed(),
          compute(
                  "outer.rate",
                  run -> outerMomentum(run) > 1 - 1 / GAIN && !run.isGiven("outer.weight"),
                  run -> twoDigits(GAIN * (1 - outerMomentum(run))),
                  "a higher outer learning rate would overshoot with this much momentum")
              .listed(),
          keep(
                  "outer.weight",
                  run -> isAsync(run) && outerRule(run).map(OuterProvider::averages).orElse(false),
                  "this outer.rule already takes the mean of the pushes")
              .listed(),
          keep("outer.weight", TuningRules::hasOwnStrategy, "your strategy may need a number")
              .detail(),
          choose(
                  "outer.weight",
                  "by-speed",
                  TuningRules::answersEachPush,
                  "the workers' updates are averaged, weighted by their speed")
              .listed(),
          keep(
                  "grace.window",
                  run -> RewardRules.hasRewards(run) && !CrowdRules.byAgreement(run),
                  "GRPO steps vary too much in duration for workers to wait for each other")
              .detail(),
          choose(
                  "grace.window",
                  "auto",
                  TuningRules::answersEachPush,
                  "workers that finish together continue from the same model")
              .listed(),
          // Averaging whole models of distant workers, which are rounds old, undoes much of a step.
          choose(
                  "relay.form",
                  "mix",
                  TuningRules::tunesRelay,
                  "stale models of distant workers slow training less")
              .listed(),
          choose(
                  "relay.mix",
                  0.8,
                  run -> tunesRelay(run) && run.is("relay.form", "mix"),
                  "each worker keeps most of its own model")
              .detail());

  private static final List<Rule> EXCHANGE =
      List.of(
          keep(
                  "exchange.codec",
                  TuningRules::hasOwnStrategy,
                  "your strategy may not know compressed pushes")
              .detail(),
          keep(
                  "exchange.codec",
                  TuningRules::mayHavePhases,
                  "this optimizer's vectors may not be compressed")
              .detail(),
          choose(
                  "exchange.codec",
                  "auto",
                  Draft::hasServer,
                  "updates are compressed only on slow links")
              .listed(),
          keep(
                  "exchange.overlap",
                  run ->
                      isAsync(run)
                          && !run.is("staleness.max", "off")
                          && !run.is("grace.window", "slack"),
                  "overlap would make pushes staler, and staleness.max refuse more of them")
              .listed(),
          choose(
                  "exchange.overlap",
                  "auto",
                  run -> isAsync(run) || CrowdRules.mayOverlapRounds(run),
                  "communication overlaps training only on slow links")
              .detail(),
          choose(
                  "local-steps.use-all",
                  false,
                  run -> isFineTuning(run) && isAsync(run) && run.is(SCHEDULE, "by-cost"),
                  "a worker that would delay the end of a fine-tune may be left out")
              .detail(),
          compute(
                  "exchange.step-ahead",
                  Draft::hasServer,
                  TuningRules::stepAhead,
                  "with more workers, one worker's unsent update predicts the mean update"
                      + " less well")
              .detail());

  /** A fine-tune has few steps, so each of them must count, whichever worker takes it. */
  private static final List<Rule> FINE_TUNING =
      List.of(
          choose(
                  COUNT,
                  1,
                  TuningRules::isFineTuning,
                  "a fine-tune has few steps, so workers synchronize as often as the link"
                      + " allows")
              .detail(),
          choose("compute.precision", "auto", TuningRules::isFineTuning, FASTEST_PRECISION)
              .detail(),
          compute(
                  "schedule.scaling",
                  run ->
                      scalesRate(run)
                          || (isFineTuning(run)
                              && CrowdRules.byAgreement(run)
                              && (hasPlainRule(run) || !run.hasServer())
                              && !RewardRules.hasRewards(run)),
                  run -> Math.round(2 / RateRules.shareOfSmallSteps(run)),
                  "the learning rate grows with the number of workers, whose updates are"
                      + " averaged")
              .listed(),
          choose(
                  "outer.weight",
                  "by-speed",
                  run -> scalesRate(run) && run.values().get(ScheduleSection.SCALING) > 1,
                  "updates are averaged, because schedule.scaling raises the learning rate")
              .detail(),
          choose(
                  "outer.weight",
                  "by-steps",
                  TuningRules::addsSteps,
                  "the workers' steps are added up, so that each counts in full")
              .listed(),
          choose(
                  "inner.beta1",
                  0.4,
                  run -> isFineTuning(run) && usesAdamW(run),
                  "a worker's momentum goes stale quickly when other workers update the"
                      + " model too")
              .detail(),
          choose(
                  "schedule.floor",
                  0,
                  run -> isFineTuning(run) && run.is("schedule.kind", "cosine"),
                  "a fine-tune ends best with the learning rate decayed to 0")
              .detail());

  static final List<Rule> ALL =
      Stream.of(
              OTHER_ROUNDS,
              RuleProvider.ofAll(RuleProvider::firstTuning),
              CrowdRules.ALL,
              FINE_TUNING,
              SHORT_ROUNDS,
              OPTIMIZER,
              MERGING,
              EXCHANGE,
              RuleProvider.ofAll(RuleProvider::lastTuning))
          .flatMap(List::stream)
          .toList();

  /** For runs whose weights are not by agreement. */
  static final List<Rule> WITHOUT_CROWDS =
      ALL.stream().filter(rule -> !CrowdRules.ALL.contains(rule)).toList();

  private TuningRules() {}

  private static int shortRound(Draft run) {
    return run.hasServer() ? 3 : 2;
  }

  /** Whether the model trains on tokens. Others count rows, whose size depends on the data. */
  public static boolean countsTokens(Draft run) {
    return Stream.of("gpt", "llama", "pretrained").anyMatch(kind -> run.is("model.kind", kind));
  }

  /** The steps of all workers together, if their sequences are full. */
  public static long steps(Draft run) {
    SectionReader v = run.values();
    int context = v.get(ModelSection.CONTEXT);
    int length = Math.min(context, v.get(DataSection.PACK_TOKENS).orElse(context));
    return v.get(RunKeys.TOKENS) / sequences(run) / length;
  }

  /** The sequences of a step. */
  public static long sequences(Draft run) {
    return (long) run.values().get(ModelSection.BATCH) * run.values().get(ModelSection.ACCUMULATE);
  }

  public static boolean isFineTuning(Draft run) {
    return run.values().get(ModelSection.FINE_TUNING);
  }

  private static boolean usesAdamW(Draft run) {
    return !run.isOpen("inner.optimizer") && run.is("inner.optimizer", "adamw");
  }

  private static boolean addsSteps(Draft run) {
    return isFineTuning(run) && choosesMerging(run) && hasPlainRule(run);
  }

  /** Whether the outer rule is plain SGD. Any other rule lengthens the steps itself. */
  private static boolean hasPlainRule(Draft run) {
    return run.isOpen("outer.rule") || run.is("outer.rule", "sgd");
  }

  /** Whether tuning decides how pushes are combined: not if the user or a method fixes that. */
  static boolean choosesMerging(Draft run) {
    return (isAsync(run) || run.hasStrategy("sync"))
        && !Extensions.any(RuleProvider.class, other -> other.needsMean(run))
        && !mayHavePhases(run)
        && !run.is(SCHEDULE, "global-batch")
        && run.hasDefault("outer.averaging")
        && run.hasDefault("outer.aggregation.rule");
  }

  /**
   * Whether the learning rate grows with the workers. It does not with rewards or an extension's
   * own weights, nor for a script, which may ignore our schedule.
   */
  static boolean scalesRate(Draft run) {
    return addsSteps(run)
        && !RewardRules.hasRewards(run)
        && isAsync(run)
        && run.isOpen("outer.weight")
        && run.is("schedule.scope", "run")
        && !Extensions.any(RuleProvider.class, other -> other.hasOwnWeights(run))
        && !run.is("model.kind", "process");
  }

  private static boolean isAsync(Draft run) {
    return run.hasStrategy("async");
  }

  /** Synchronous rounds have neither weights nor a grace window. */
  private static boolean answersEachPush(Draft run) {
    return run.hasServer() && !run.hasStrategy("sync");
  }

  /** A user's server may know neither encoded pushes nor a weight that is not a number. */
  private static boolean hasOwnStrategy(Draft run) {
    return run.values().text("strategy").contains(".");
  }

  private static boolean resets(Draft run) {
    return run.values().get(InnerSection.RESET);
  }

  static boolean tunesMuon(Draft run) {
    return run.is("inner.optimizer", "muon");
  }

  private static boolean crowdTakesSmallSteps(Draft run) {
    return tunesMuon(run) && CrowdRules.isCrowd(run) && stepTokens(run) < SMALL_STEP;
  }

  static long stepTokens(Draft run) {
    return sequences(run) * run.values().get(ModelSection.CONTEXT);
  }

  private static boolean tunesRelay(Draft run) {
    return run.hasStrategy("relay") && !MailboxRules.isOfPeers(run);
  }

  /**
   * Whether a round may take several exchanges, whose vectors cannot be compressed. A user's
   * optimizer is not loaded to find out.
   */
  static boolean mayHavePhases(Draft run) {
    if (!run.hasStrategy("sync")) {
      return false;
    }
    MethodChoice inner = run.method(MethodKind.INNER, StrategyKind.SYNC);
    return MethodKind.INNER
        .methods()
        .find(inner.name())
        .map(known -> known.stages(inner.values(), 1, Precision.FLOAT32).isPresent())
        .orElse(true);
  }

  private static Optional<OuterProvider> outerRule(Draft run) {
    return MethodKind.OUTER.methods().find(run.values().text("outer.rule"));
  }

  /** The momentum of the user's outer rule, if it lengthens that rule's steps; otherwise 0. */
  private static double outerMomentum(Draft run) {
    if (!run.isGiven("outer.rule") || !run.hasServer() || outerRule(run).isEmpty()) {
      return 0;
    }
    OptionValues values =
        run.method(
                MethodKind.OUTER, run.hasStrategy("sync") ? StrategyKind.SYNC : StrategyKind.ASYNC)
            .values();
    Map<String, Object> options = new HashMap<>();
    for (Option<?> option : outerRule(run).orElseThrow().methodInfo().options()) {
      options.put(option.name(), values.get(option));
    }
    // Adaptive rules normalise their steps, and have a small rate of their own.
    boolean plain = options.get("rate") instanceof Double rate && rate == 1;
    return plain && options.get("momentum") instanceof Double momentum ? momentum : 0;
  }

  /** 1 for one worker, and 0.5 for four or more. */
  private static double stepAhead(Draft run) {
    return Math.max(0.5, Math.round(10 / Math.sqrt(run.workers())) / 10.0);
  }
}
