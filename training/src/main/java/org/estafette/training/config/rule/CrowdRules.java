package org.estafette.training.config.rule;

import static org.estafette.training.config.rule.Rule.choose;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.config.key.SectionReader;
import org.estafette.training.config.section.ModelSection;
import org.estafette.training.config.section.RunKeys;
import org.estafette.training.config.section.ShardsSection;
import org.estafette.training.config.section.SimulationSection;
import org.estafette.training.config.section.WorkersSection;

/**
 * Tuning's choices for any number of unequal workers: weights by agreement, and what goes with
 * them. A run whose user names a published method keeps the other {@link TuningRules}.
 *
 * <p>The rest is decided while the run goes on, by the package {@code algorithm.scheduler}.
 *
 * <p>If more than eight workers, and more than two for each core, share one computer, their
 * measured times mean nothing. They then count as equal, and exchange after every step.
 */
final class CrowdRules {
  static final String WEIGHT = "outer.weight";
  static final String BY_AGREEMENT = "by-agreement";

  /** Up to this many workers, a ring or a binary tree mixes as well as a wider graph. */
  private static final int FEW_PEERS = 4;

  /** The default batch sizes were measured with up to this many workers. */
  private static final int SMALL_CROWD = 8;

  /** A machine below this share of the fastest one's speed will probably be left idle. */
  private static final double SLOWEST_USEFUL = 0.125;

  /** The critical batch of all workers together, in tokens, is this factor × √(run's tokens). */
  private static final double CRITICAL_BATCH = 8;

  /**
   * The best batch of all workers together, in tokens, is about this factor × √(tokens of the run).
   * It was fitted to small GPTs, and is too small for large models (arXiv 2505.13738).
   */
  private static final double BEST_BATCH = 0.75;

  /** A batch this many times smaller than the best costs more loss than the seed's noise does. */
  private static final int FAR_BELOW = 3;

  /** Gradient accumulation leaves the fastest worker at least this many steps. */
  private static final double ENOUGH_STEPS = 2000;

  private static final double ENDLESS_TOKENS_PER_PARAMETER = 2000;

  private static final String ACCUMULATE = "model.accumulate";
  private static final String STEP_SECONDS = "workers.step-seconds";

  private static final String TAKE_TURNS =
      "workers that take turns on a few cores are equal, and wait for a core and not for a link";

  static final List<Rule> ALL =
      List.of(
          choose(
                  WEIGHT,
                  BY_AGREEMENT,
                  CrowdRules::suits,
                  "all updates in flight move the model no farther than one of them")
              .listed(),
          choose(
                  "topology.kind",
                  "elastic",
                  CrowdRules::needsWiderGraph,
                  "an update reaches all workers in a few hops, whoever takes part")
              .listed(),
          choose(
                  "topology.kind",
                  "complete",
                  run ->
                      run.hasStrategy("gossip") && run.workers() == FEW_PEERS && byAgreement(run),
                  "so few workers can all hear each other")
              .listed(),
          choose(
                  "relay.form",
                  "sweep",
                  run -> run.hasStrategy("relay") && needsWiderGraph(run),
                  "in a large tree, one hop a round would leave most models stale")
              .listed(),
          choose(TuningRules.SCHEDULE, "fixed", CrowdRules::takesTurns, TAKE_TURNS).listed(),
          choose("exchange.overlap", false, CrowdRules::takesTurns, TAKE_TURNS).detail(),
          choose("exchange.codec", "none", CrowdRules::takesTurns, TAKE_TURNS).detail(),
          choose(
                  TuningRules.COUNT,
                  1,
                  run -> byAgreement(run) && (hasUsualRounds(run) || takesTurns(run)),
                  "workers that synchronize often learn more from each step")
              .detail(),
          choose(
                  "shards.choice",
                  "least-visited",
                  run ->
                      (byAgreement(run) || TuningRules.scalesRate(run))
                          && run.workers() > 1
                          && run.hasDefault("epochs")
                          && !(run.hasData() && run.data().examples())
                          && hasUsualData(run),
                  "a fast worker would repeat its own part of the data, and never see the rest")
              .detail(),
          choose(
                  ShardsSection.QUEUE.name(),
                  true,
                  run -> isScript(run) && byAgreement(run) && run.isOpen("shards.choice"),
                  "with equal parts of an epoch, the fast workers would wait for the slow ones")
              .detail(),
          choose(
                  "local-steps.use-all",
                  false,
                  run -> byAgreement(run) && hasLikeShards(run),
                  "a worker that would slow down the others' learning waits")
              .detail());

  /** Unlike tuning's choices, the accumulation survives a resume with other settings. */
  static final Rule ACCUMULATION =
      Rule.replace(
          ACCUMULATE,
          CrowdRules::hasTooManySteps,
          CrowdRules::accumulated,
          "a run of this length learns more from larger steps; model.accumulate = 1 forbids them");

  /** These rules precede those for the learning rate, which depends on the size of a step. */
  static final List<Rule> BATCH =
      List.of(
          Rule.replace(
                  "model.batch",
                  CrowdRules::hasTooFewSteps,
                  CrowdRules::largestBatch,
                  "with a larger one, %s workers would use up this run's tokens in too few steps")
              .naming(Draft::workers),
          Rule.replace(
                  STEP_SECONDS,
                  CrowdRules::hasTooManySteps,
                  run -> accumulated(run) * Double.parseDouble(run.text(STEP_SECONDS)),
                  "a step has %s batches, and takes as long as all of them")
              .naming(CrowdRules::accumulated),
          ACCUMULATION);

  private CrowdRules() {}

  private static boolean hasTooManySteps(Draft run) {
    return run.isNew()
        && Tuning.isOn(run)
        && !run.isSet(ACCUMULATE)
        && run.hasDefault(ACCUMULATE)
        && run.isOpen(WEIGHT)
        && run.hasDefault("epochs")
        && !isScript(run)
        && !run.hasModel()
        && !TuningRules.isFineTuning(run)
        && !RewardRules.hasRewards(run)
        && suits(run)
        && accumulated(run) >= FAR_BELOW
        && !isEndless(run);
  }

  /** A run with far more tokens than its model can use is meant to be stopped by hand. */
  private static boolean isEndless(Draft run) {
    // Two layers have about 24 times the square of their width.
    double parameters =
        run.isFromScratch() ? run.model().parameters() : 24 * Math.pow(RateRules.width(run), 2);
    return run.values().get(RunKeys.TOKENS) > ENDLESS_TOKENS_PER_PARAMETER * parameters;
  }

  /** The number of batches to accumulate for a step of about the best size. */
  private static int accumulated(Draft run) {
    double tokens = run.values().get(RunKeys.TOKENS);
    double best = Math.min(BEST_BATCH * Math.sqrt(tokens), tokens / ENOUGH_STEPS);
    return (int) Math.round(best / (effectiveWorkers(run) * TuningRules.stepTokens(run)));
  }

  private static boolean hasTooFewSteps(Draft run) {
    return run.isNew()
        && run.workers() > SMALL_CROWD
        && !isScript(run)
        && !run.isFromScratch()
        && !RewardRules.hasRewards(run)
        && Tuning.isOn(run)
        && (run.isOpen("model.batch") || run.isChosen("model.batch"))
        && run.hasDefault("model.accumulate")
        && ((suits(run) && run.isOpen(WEIGHT)) || TuningRules.scalesRate(run))
        && !isOversubscribed(run)
        && largestBatch(run) < run.values().get(ModelSection.BATCH);
  }

  /** The critical batch size grows with the square root of a run's length (arXiv 2410.21676). */
  private static int largestBatch(Draft run) {
    SectionReader v = run.values();
    double ofWorker = criticalTokens(run) / effectiveWorkers(run);
    return Math.max(1, (int) (ofWorker / v.get(ModelSection.CONTEXT)));
  }

  /** The most tokens that one step of all workers together should have. */
  static double criticalTokens(Draft run) {
    return CRITICAL_BATCH * Math.sqrt((double) run.values().get(RunKeys.TOKENS));
  }

  /**
   * The total speed of the workers that will not be left idle. Machines that have yet to join may
   * add up to anything from one worker to all, so they count as the geometric mean of the two.
   */
  static double effectiveWorkers(Draft run) {
    if (run.hasMachine() && run.machine().layout() == Known.Layout.OTHER_NODES) {
      return Math.sqrt(run.workers());
    }
    WorkersSection workers = WorkersSection.read(run.values());
    return IntStream.range(0, workers.count())
        .mapToDouble(workers::speed)
        .filter(speed -> speed > SLOWEST_USEFUL)
        .sum();
  }

  private static boolean isOversubscribed(Draft run) {
    return run.hasMachine() && run.machine().sharing() == Known.Sharing.OVERSUBSCRIBED;
  }

  static boolean byAgreement(Draft run) {
    return run.is(WEIGHT, BY_AGREEMENT);
  }

  /** Whether weights by agreement suit the run: it has no other weights, and comparable pushes. */
  static boolean suits(Draft run) {
    return (TuningRules.countsTokens(run) || isScript(run))
        && (run.hasServer() ? TuningRules.choosesMerging(run) : hasUsualPeers(run))
        && (run.hasStrategy("async") || hasUsualRounds(run))
        && !Extensions.any(RuleProvider.class, other -> other.excludesScheduler(run))
        && run.hasDefault("schedule.scope");
  }

  private static boolean isScript(Draft run) {
    return run.is("model.kind", "process");
  }

  private static boolean takesTurns(Draft run) {
    return isOversubscribed(run) && (byAgreement(run) || TuningRules.scalesRate(run));
  }

  /** A user who names a schedule of rounds expects their plain mean, as in FedAvg. */
  static boolean hasUsualRounds(Draft run) {
    return run.isOpen(TuningRules.SCHEDULE) || run.is(TuningRules.SCHEDULE, "by-cost");
  }

  private static boolean hasUsualPeers(Draft run) {
    return run.isOpen("relay.form")
        && run.hasDefault("gossip.method")
        && !MailboxRules.isOfPeers(run)
        && Stream.of(
                "topology.kind",
                "topology.weights",
                "topology.lazy",
                "gossip.asynchronous",
                "gossip.overlap",
                "relay.asynchronous",
                "relay.overlap",
                "relay.trees",
                "relay.fill")
            .allMatch(run::hasDefault);
  }

  private static boolean needsWiderGraph(Draft run) {
    return !run.hasServer()
        && (run.workers() > FEW_PEERS
            || run.has(Preset.JOB)
            || Membership.of(run).takesOtherMachines())
        && byAgreement(run);
  }

  static boolean mayHaveSlowLinks(Draft run) {
    return Membership.of(run).takesOtherMachines()
        || run.has(Preset.JOB)
        || SimulationSection.limitsBandwidth(run.values());
  }

  /** Whether the scheduler sets a synchronous run's rounds, and each round is one exchange. */
  static boolean mayOverlapRounds(Draft run) {
    return run.hasStrategy("sync")
        && byAgreement(run)
        && run.is("exchange.codec", "auto")
        && !TuningRules.mayHavePhases(run);
  }

  /** Whether several workers are weighed by agreement, now or once they have joined. */
  static boolean isCrowd(Draft run) {
    return byAgreement(run)
        && !(Membership.of(run).isLoneWorker() && run.hasDefault("simulation.nodes"));
  }

  private static boolean hasLikeShards(Draft run) {
    return !takesTurns(run) && (isScript(run) ? run.isOpen("shards.choice") : hasUsualData(run));
  }

  private static boolean hasUsualData(Draft run) {
    return Stream.of("data.kind", "data.partition", "data.order").allMatch(run::hasDefault)
        && (run.isOpen("shards.choice") || !run.is("shards.choice", "own"));
  }
}
