package org.estafette.actor.config;

import static org.estafette.actor.config.TuningRule.choose;
import static org.estafette.actor.config.TuningRule.keep;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.algorithm.outer.OuterProvider;
import org.estafette.algorithm.train.Muon;
import org.estafette.memory.Precision;

/**
 * What tuning chooses: Muon, few local steps, pushes that weigh by speed, and compression where the
 * link is slow. The first rule that applies to an open key fills it, and later rules see its value.
 */
final class TuningRules {
  /** The learning rate of one worker alone, with a model up to {@link #WIDTH} wide. */
  private static final double RATE = 0.02;

  private static final int WIDTH = 64;

  /** The largest rate / (1 − momentum) that does not overshoot in rounds of a few steps. */
  private static final double GAIN = 2;

  /** The micro-batches for each further stage that keep a chain busy for 8/9 of the time. */
  private static final int FULL_PIPELINE = 8;

  static final String COUNT = "local-steps.count";
  static final String SCHEDULE = "local-steps.schedule";

  /** Also what {@code local-steps.count = auto} means. */
  static final List<TuningRule> SHORT_ROUNDS =
      List.of(
          choose(COUNT, 3, TuningRules::hasServer, ""),
          choose(COUNT, 2, run -> !hasServer(run), ""),
          choose(
              SCHEDULE,
              "by-cost",
              run -> true,
              "short rounds learn best, so they are as short as the network allows"));

  private static final List<TuningRule> OTHER_ROUNDS =
      List.of(
          keep(COUNT, TuningRules::isPrivate, "every round adds noise for privacy"),
          keep(
              COUNT,
              run -> run.typed("inner.state") && resets(run),
              "moments that are reset need rounds this long"),
          keep(
              COUNT,
              run -> run.asksFor("local-steps.least") && isAsync(run),
              "leaves room above local-steps.least"),
          keep(SCHEDULE, TuningRules::isPrivate, "the noise is planned for equal rounds"),
          keep(
              SCHEDULE,
              run ->
                  run.asksFor("local-steps.dynamic")
                      || (run.asksFor("local-steps.least") && isAsync(run)),
              "by-cost would not use what you set in local-steps"),
          keep(
              SCHEDULE,
              run -> run.meantForDefault(COUNT) && !run.typed("local-steps.share"),
              "keeps your local-steps.count, which by-cost would raise on slow links"));

  private static final List<TuningRule> OPTIMIZER =
      List.of(
          keep(
              "inner.optimizer",
              run -> run.meantForDefault("inner.rate"),
              "an inner.rate without an optimizer is AdamW's; --lr keeps Muon, which needs half"
                  + " the steps"),
          keep(
              "inner.optimizer",
              TuningRules::resetsTooOftenForMuon,
              "Muon needs rounds of inner.period steps if its state is reset"),
          choose("inner.optimizer", "muon", run -> true, "needs at most half of AdamW's steps"),
          new TuningRule(
              "inner.rate",
              TuningRules::tunesMuon,
              TuningRules::muonRate,
              "higher with more workers, lower for wider models"),
          choose("inner.momentum", 0.9, TuningRules::tunesMuon, ""),
          // AdamW's usual beta1 would have a slow worker follow gradients of many rounds ago.
          choose("inner.beta1", 0.7, TuningRules::tunesMuon, ""));

  private static final List<TuningRule> MERGING =
      List.of(
          choose(
              "outer.rule",
              "fedbuff",
              run ->
                  run.asksFor("outer.aggregation.rule")
                      && !run.is("outer.aggregation.rule", "mean")
                      && isAsync(run),
              "collects the pushes that outer.aggregation.rule combines"),
          keep(
              "outer.rule",
              run ->
                  hasServer(run)
                      && Stream.of("outer.momentum", "outer.period", "outer.spread")
                          .anyMatch(run::asksFor),
              "sgd would not use what you set in outer"),
          choose(
              "outer.rule",
              "sgd",
              TuningRules::hasServer,
              "momentum overshoots in rounds this short"),
          new TuningRule(
              "outer.rate",
              run -> outerMomentum(run) > 1 - 1 / GAIN && !run.typed("outer.weight"),
              run -> twoDigits(GAIN * (1 - outerMomentum(run))),
              "a higher one would overshoot with this much momentum"),
          keep(
              "outer.weight",
              run ->
                  isAsync(run)
                      && !run.inFile("outer.rule")
                      && outerRule(run).map(OuterProvider::averages).orElse(false),
              "this outer.rule already takes the mean of the pushes"),
          keep("outer.weight", TuningRules::typedOwnStrategy, ""),
          choose(
              "outer.weight",
              "by-speed",
              TuningRules::answersEachPush,
              "more workers make a step better, not longer"),
          choose(
              "grace.window",
              "auto",
              TuningRules::answersEachPush,
              "workers that finish together continue from the same model"),
          // Averaging whole models of distant workers, which are rounds old, undoes much of a step.
          choose(
              "relay.form",
              "mix",
              TuningRules::tunesRelay,
              "stale models of distant workers slow training less"),
          choose("relay.mix", 0.8, run -> tunesRelay(run) && run.is("relay.form", "mix"), ""));

  private static final List<TuningRule> EXCHANGE =
      List.of(
          keep("exchange.codec", run -> !run.isOpen("exchange.bits"), ""),
          keep("exchange.codec", TuningRules::typedOwnStrategy, ""),
          keep(
              "exchange.codec",
              run -> run.values().get(PrivacySection.MASKED),
              "masked pushes cannot be compressed"),
          keep("exchange.codec", TuningRules::mayHavePhases, ""),
          choose("exchange.codec", "auto", TuningRules::hasServer, "compresses only on slow links"),
          keep(
              "exchange.overlap",
              run ->
                  isAsync(run)
                      && run.typed("staleness.max")
                      && !run.is("staleness.max", "off")
                      && !run.is("grace.window", "slack"),
              "overlap would make pushes staler, and staleness.max refuse more of them"),
          choose("exchange.overlap", "auto", TuningRules::isAsync, ""),
          choose(
              "local-steps.use-all",
              false,
              run ->
                  isFineTuning(run)
                      && isAsync(run)
                      && run.is(SCHEDULE, "by-cost")
                      && !isPrivate(run),
              ""),
          new TuningRule(
              "exchange.step-ahead", TuningRules::hasServer, TuningRules::stepAhead, ""));

  /** A fine-tune has few steps, so each of them must count, whichever worker takes it. */
  private static final List<TuningRule> FINE_TUNING =
      List.of(
          choose(COUNT, 1, TuningRules::isFineTuning, ""),
          choose("compute.precision", "auto", TuningRules::isFineTuning, ""),
          choose(
              "schedule.scaling",
              2,
              TuningRules::scalesRate,
              "more workers take longer steps, which are averaged"),
          choose(
              "outer.weight",
              "by-speed",
              run -> scalesRate(run) && run.values().get(ScheduleSection.SCALING) > 1,
              ""),
          choose(
              "outer.weight",
              "by-steps",
              TuningRules::addsSteps,
              "the workers' steps are added up, so that each counts in full"),
          // A worker's momentum spans its own last steps, during which the others moved as well.
          choose("inner.beta1", 0.4, run -> isFineTuning(run) && usesAdamW(run), ""),
          choose(
              "schedule.floor",
              0,
              run -> isFineTuning(run) && run.is("schedule.kind", "cosine"),
              ""));

  /** Holds without tuning as well, since no earlier release has stages. */
  static final TuningRule OPTIMIZER_OF_SCHEDULE =
      new TuningRule(
          "inner.optimizer",
          run -> optimizerOfSchedule(run).isPresent(),
          run -> optimizerOfSchedule(run).orElseThrow(),
          "makes up for the stale gradients of this stages.schedule");

  private static final List<TuningRule> STAGES =
      List.of(
          // Cutting a small step finer gives small products, and repeats what chats begin with.
          choose(
              "stages.schedule",
              "stash",
              TuningRules::pipelinesSteps,
              "the steps are too small to cut, so the stages work on different ones"),
          choose("stages.micro-batch", 1, TuningRules::stashesSteps, ""),
          choose("stages.queue", 0, TuningRules::stashesSteps, ""),
          // Validations and checkpoints come between rounds, so a short run needs several.
          new TuningRule(
              COUNT,
              TuningRules::stashesSteps,
              run -> Math.clamp(steps(run) / 4, FULL_PIPELINE, 32),
              "filling and draining the chain takes whole steps, once a round"),
          // A gradient that comes late acts like more momentum.
          choose(
              "inner.beta1",
              0.6,
              run -> stashesSteps(run) && run.is("inner.optimizer", "nadam"),
              ""),
          // It replaces only AdamW, which Muon beats by far more than stale gradients cost.
          new TuningRule(
              OPTIMIZER_OF_SCHEDULE.key(),
              run ->
                  OPTIMIZER_OF_SCHEDULE.applies().test(run)
                      && (run.meantForDefault("inner.rate") || resetsTooOftenForMuon(run)),
              OPTIMIZER_OF_SCHEDULE.value(),
              OPTIMIZER_OF_SCHEDULE.reason()),
          choose(
              COUNT,
              8,
              run -> hasStages(run) && workers(run) == 1,
              "a chain fills, drains and sends its parameters around once a round"),
          // A stage has streams to its neighbours too, and little memory to spare.
          choose("channel.term", "4MiB", TuningRules::hasStages, ""),
          keep("exchange.overlap", TuningRules::hasStages, ""));

  /** After the rules that choose the length of a round. */
  private static final List<TuningRule> REGIONS =
      List.of(
          new TuningRule(
              "regions.pushes",
              run -> regions(run).servers() && countsTokens(run),
              run -> regions(run).pushesFor(steps(run), run.values().get(LocalStepsSection.COUNT)),
              "regions that seldom meet in a run end at a higher loss"));

  static final List<TuningRule> ALL =
      Stream.of(
              OTHER_ROUNDS,
              STAGES,
              FINE_TUNING,
              SHORT_ROUNDS,
              OPTIMIZER,
              MERGING,
              EXCHANGE,
              REGIONS)
          .flatMap(List::stream)
          .toList();

  private TuningRules() {}

  private static boolean hasStages(TuningDraft run) {
    return StagesSection.count(run.values()) > 1;
  }

  /**
   * Whether a chain that is alone is better filled with a round's steps than with parts of one
   * step. Only copies of adapters are small enough to be stashed unasked.
   */
  private static boolean pipelinesSteps(TuningDraft run) {
    SectionReader v = run.values();
    return hasStages(run)
        && workers(run) == 1
        && isFineTuning(run)
        && v.get(ModelSection.LORA_RANK) > 0
        && sequences(run) < FULL_PIPELINE * (StagesSection.count(v) - 1)
        && !run.is(SCHEDULE, "global-batch")
        && (run.isOpen(COUNT) || v.get(LocalStepsSection.COUNT) >= FULL_PIPELINE);
  }

  private static boolean stashesSteps(TuningDraft run) {
    return pipelinesSteps(run) && run.is("stages.schedule", "stash");
  }

  private static RegionsSection regions(TuningDraft run) {
    return RegionsSection.read(run.values(), workers(run));
  }

  /** Other models count rows, whose size only the data tells. */
  private static boolean countsTokens(TuningDraft run) {
    return Stream.of("gpt", "llama", "pretrained").anyMatch(kind -> run.is("model.kind", kind));
  }

  /** The steps of all workers together, if their sequences are full. */
  private static long steps(TuningDraft run) {
    SectionReader v = run.values();
    int context = v.get(ModelSection.CONTEXT);
    int length = Math.min(context, v.get(DataSection.PACK_TOKENS).orElse(context));
    return v.get(RunConfig.TOKENS) / sequences(run) / length;
  }

  private static long sequences(TuningDraft run) {
    return (long) run.values().get(ModelSection.BATCH) * run.values().get(ModelSection.ACCUMULATE);
  }

  private static Optional<String> optimizerOfSchedule(TuningDraft run) {
    return StagesSection.optimizer(StagesSection.count(run.values()), run.text("stages.schedule"));
  }

  private static boolean isFineTuning(TuningDraft run) {
    return run.values().get(ModelSection.FINE_TUNING);
  }

  private static boolean usesAdamW(TuningDraft run) {
    return !run.isOpen("inner.optimizer") && run.is("inner.optimizer", "adamw");
  }

  /** Not if the user has a say in the outer step, or if it must be a mean. */
  private static boolean addsSteps(TuningDraft run) {
    return isFineTuning(run)
        && (isAsync(run) || strategy(run, "sync"))
        && !isPrivate(run)
        && !run.values().get(PrivacySection.MASKED)
        && !mayHavePhases(run)
        && !run.is(SCHEDULE, "global-batch")
        && Stream.of(
                "rule", "rate", "momentum", "period", "spread", "averaging", "aggregation.rule")
            .allMatch(key -> run.isOpen("outer." + key));
  }

  /** Regions and paths have weights of their own, and a script may not follow our schedule. */
  private static boolean scalesRate(TuningDraft run) {
    return addsSteps(run)
        && isAsync(run)
        && run.isOpen("outer.weight")
        && run.is("schedule.scope", "run")
        && !regions(run).servers()
        && !PathsSection.read(run.values()).enabled()
        && !run.is("model.kind", "process");
  }

  private static boolean hasServer(TuningDraft run) {
    return !strategy(run, "relay") && !strategy(run, "gossip");
  }

  private static boolean isAsync(TuningDraft run) {
    return strategy(run, "async");
  }

  /** Synchronous rounds have neither weights nor a grace window. */
  private static boolean answersEachPush(TuningDraft run) {
    return hasServer(run) && !strategy(run, "sync");
  }

  private static boolean strategy(TuningDraft run, String name) {
    return run.values().text("strategy").equalsIgnoreCase(name);
  }

  /** A user's server may know neither encoded pushes nor a weight that is not a number. */
  private static boolean typedOwnStrategy(TuningDraft run) {
    return run.typed("strategy") && run.values().text("strategy").contains(".");
  }

  private static boolean isPrivate(TuningDraft run) {
    return run.asksFor("privacy.epsilon") && !run.is("privacy.epsilon", "off");
  }

  private static boolean resets(TuningDraft run) {
    return run.values().get(InnerSection.RESET);
  }

  private static boolean resetsTooOftenForMuon(TuningDraft run) {
    return resets(run)
        && run.values().get(LocalStepsSection.COUNT)
            < run.values().get(Muon.Provider.PERIOD.under("inner"));
  }

  private static boolean tunesMuon(TuningDraft run) {
    return run.is("inner.optimizer", "muon") && !run.inFile("inner.optimizer");
  }

  private static boolean tunesRelay(TuningDraft run) {
    return strategy(run, "relay")
        && Reference.CONFIG.getObject("estafette.relay").keySet().stream()
            .noneMatch(key -> run.inFile("relay." + key));
  }

  /** Such vectors cannot be compressed. A user's class is not loaded to find out. */
  private static boolean mayHavePhases(TuningDraft run) {
    if (!strategy(run, "sync")) {
      return false;
    }
    MethodChoice inner = run.method(MethodKind.INNER, StrategyKind.SYNC);
    return MethodKind.INNER
        .methods()
        .find(inner.name())
        .map(known -> known.stages(inner.values(), 1, Precision.FLOAT32).isPresent())
        .orElseGet(() -> run.typed("inner.optimizer"));
  }

  private static Optional<OuterProvider> outerRule(TuningDraft run) {
    return MethodKind.OUTER.methods().find(run.values().text("outer.rule"));
  }

  /** The momentum that the command line brings to a rule whose steps it lengthens; otherwise 0. */
  private static double outerMomentum(TuningDraft run) {
    boolean typed =
        run.typed("outer.momentum") || (run.typed("outer.rule") && run.isOpen("outer.momentum"));
    if (!typed || !hasServer(run) || outerRule(run).isEmpty()) {
      return 0;
    }
    OptionValues values =
        run.method(MethodKind.OUTER, strategy(run, "sync") ? StrategyKind.SYNC : StrategyKind.ASYNC)
            .values();
    Map<String, Object> options = new HashMap<>();
    for (Option<?> option : outerRule(run).orElseThrow().methodInfo().options()) {
      options.put(option.name(), values.get(option));
    }
    // Adaptive rules normalise their steps, and have a small rate of their own.
    boolean plain = options.get("rate") instanceof Double rate && rate == 1;
    return plain && options.get("momentum") instanceof Double momentum ? momentum : 0;
  }

  /**
   * The mean of more workers is less noisy and tolerates a higher learning rate. Wider models need
   * a lower one: the spectral norm of Muon's step grows with √width.
   */
  private static double muonRate(TuningDraft run) {
    return twoDigits(
        RATE
            * Math.pow(workers(run), 0.2)
            * Math.sqrt((double) WIDTH / Math.max(WIDTH, width(run))));
  }

  /**
   * With more workers, one's unsent steps predict the mean less well: 1 for one, 0.5 for four or
   * more.
   */
  private static double stepAhead(TuningDraft run) {
    return Math.max(0.5, Math.round(10 / Math.sqrt(workers(run))) / 10.0);
  }

  private static int workers(TuningDraft run) {
    return run.values().get(WorkersSection.COUNT);
  }

  private static int width(TuningDraft run) {
    SectionReader v = run.values();
    return MethodKind.MODEL
        .methods()
        .find(v.text("model.kind"))
        .map(model -> {
          StrategyKind any = model.methodInfo().strategies().iterator().next();
          return model.width(MethodKind.MODEL.choose(v, any).values());
        })
        .orElse(0);
  }

  private static double twoDigits(double exact) {
    return BigDecimal.valueOf(exact).round(new MathContext(2)).doubleValue();
  }
}
