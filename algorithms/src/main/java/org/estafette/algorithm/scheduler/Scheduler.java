package org.estafette.algorithm.scheduler;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.pace.LocalSteps;
import org.jspecify.annotations.Nullable;

/**
 * Decides how much each worker does in a round, who waits, and how much an update counts. {@link
 * SampleScheduler} does so for new runs, and the package {@code legacy} for released settings.
 */
public interface Scheduler {
  /** The factor by which a round may be late without counting as stale: pushes come in bursts. */
  double TOLERATED_DELAY = 4;

  // Work.

  /**
   * Plans the rounds from now on.
   *
   * @param paces of the workers whose updates are usable; they are fetched only if they matter
   * @param batches of the whole run
   */
  void replan(Supplier<List<Pace>> paces, long batches);

  /** The same for a server, whose links are planned in between. */
  default void replan(Supplier<List<Pace>> paces, long batches, Consumer<RoundPlan> links) {
    replan(paces, batches);
  }

  /** The latest plan. */
  RoundPlan plan();

  /**
   * Called in a run without a server with the quickest exchange of each round, if it compresses.
   */
  default void exchanged(Transfer exchange) {}

  /** How such a run uses its links in the latest plan; null if that has not been chosen. */
  default @Nullable LinkPlan link() {
    return null;
  }

  /** A worker's work if it joins the common round with so many seconds left; null if it cannot. */
  @Nullable Work sharedWork(Pace pace, double seconds);

  /** A worker's work in a round of its own. */
  Work ownWork(Pace pace, LocalSteps.Situation situation);

  /** The whole batches that all workers are expected to train while this one trains one. */
  default double batchesOfAll(ScheduledWorker worker, ScheduledWorkers workers) {
    return worker.batchesOfAll();
  }

  // Links.

  /** New rules for the links of a server. */
  LinkRules linkRules(LinkRules.Terms terms, ScheduledWorkers all);

  /** New rules for the paces of a run without a server. */
  PaceRules paceRules();

  /** The most parts into which it divides a batch of so many samples. */
  default int parts(int samples) {
    return 1;
  }

  // Weights.

  /** The weights of the updates of a synchronous round. */
  double[] weigh(List<Contribution> round);

  /** The weight of an asynchronous push, before staleness and clipping lower it. */
  double weigh(PseudoGradient push, ScheduledWorker sender, ScheduledWorkers workers, double at);

  /** The weight that an asynchronous push would have if only this group were in the run. */
  default double weighAmong(
      List<? extends ScheduledWorker> group, PseudoGradient push, ScheduledWorker sender) {
    return ScheduledWorkers.shareOfFastest(group);
  }

  /** How many times as much a push weighs on parameters that only some live workers cover. */
  default double boost(
      List<? extends ScheduledWorker> covering,
      List<? extends ScheduledWorker> live,
      PseudoGradient push,
      ScheduledWorker sender) {
    return weighAmong(covering, push, sender) / weighAmong(live, push, sender);
  }

  /** Called when a server's worker has begun a round. */
  default void assigned(ScheduledWorker worker, ScheduledWorkers workers) {}

  /** Called once for each push that a server will apply, before it is weighed. */
  default void accepted(PseudoGradient push, ScheduledWorker sender, ScheduledWorkers workers) {}

  /** Called in a run without a server with the {@linkplain Sketcher sketch} of each update. */
  default void sketched(PeerId worker, byte[] sketch, double weight) {}

  /** The refusal of a push that is too late to have any weight; otherwise null. */
  default Outcome.@Nullable Refused expired(
      PseudoGradient push, ScheduledWorker sender, ScheduledWorkers workers, double at) {
    return null;
  }

  /** Whether {@link #isAbsent} can ever be true. */
  default boolean passesOverWorkers() {
    return false;
  }

  /** Whether the worker would have a share in the weights without adding to the model. */
  default boolean isAbsent(ScheduledWorker worker, ScheduledWorkers workers) {
    return passesOverWorkers() && worker.distrusted();
  }

  /** The outer momentum for which the weights leave room; null for none. */
  default @Nullable LongRoundMomentum momentum() {
    return null;
  }

  // Saved simulations.

  /**
   * What a simulation must save to go on bit for bit.
   *
   * @param claims three numbers of each worker's {@link InFlight}, under their released name
   */
  record State(Agreement.State agreement, LongRoundMomentum.Turn turn, List<List<Double>> claims) {}

  /** Null if nothing needs to be saved. */
  default @Nullable State state(ScheduledWorkers workers) {
    return null;
  }

  /** Goes on with a saved plan. */
  void restore(RoundPlan saved);

  /** Goes on from a saved state. */
  default void restore(State saved, ScheduledWorkers workers) {}
}
