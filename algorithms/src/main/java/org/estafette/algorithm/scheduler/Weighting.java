package org.estafette.algorithm.scheduler;

import java.util.List;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.jspecify.annotations.Nullable;

/**
 * Decides how much an update counts. {@link Weights} does so by agreement, and the package {@code
 * fixed} by formulas.
 */
public interface Weighting {
  /** The whole batches that all workers are expected to train while this one trains one. */
  default double batchesOfAll(ScheduledWorker worker, ScheduledWorkers workers) {
    return worker.batchesOfAll();
  }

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

  /** The outer momentum that the latest weights assume. */
  default LongRounds longRounds() {
    return LongRounds.NONE;
  }

  /**
   * What a simulation must save to go on bit for bit.
   *
   * @param claims the state of each worker's {@link InFlight}
   */
  record State(Agreement.State agreement, List<List<Double>> claims) {}

  /** Null if nothing needs to be saved. */
  default @Nullable State state(ScheduledWorkers workers) {
    return null;
  }

  default void restore(State saved, ScheduledWorkers workers) {}
}
