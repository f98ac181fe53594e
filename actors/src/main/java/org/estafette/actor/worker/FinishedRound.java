package org.estafette.actor.worker;

import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.memory.Lease;

/**
 * A round whose local steps are done.
 *
 * @param registration of the worker when the round was ordered, see {@link WorkerSlot#registration}
 * @param seconds that the steps took
 */
record FinishedRound(int registration, long round, TrainedRound result, double seconds) {
  /**
   * Whether the next round may start from this one: all steps were taken and training has not
   * diverged.
   */
  boolean complete(TrainOrder order) {
    return result.steps() == order.steps() && !result.diverged();
  }

  WorkerMessage.RoundDone message(Lease delta, boolean overlaps) {
    return new WorkerMessage.RoundDone(registration, round, result, seconds, delta, overlaps);
  }
}
