package org.estafette.simulation;

import org.estafette.algorithm.Participant;
import org.estafette.algorithm.mailbox.UpdateQueue;
import org.estafette.algorithm.train.LocalTrainer;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a simulated worker.
 *
 * @param participant its algorithm
 * @param mailbox its own mailbox; null if updates reach it directly
 * @param trainer takes its local steps. Workers whose trainers keep no state between rounds may
 *     share one
 * @param stepTime how long they take
 */
public record SimulatedWorkerParts<P extends Participant>(
    P participant, @Nullable UpdateQueue mailbox, LocalTrainer trainer, StepTime stepTime) {
  /** A worker of a server, whose answers reach it directly. */
  public SimulatedWorkerParts(P participant, LocalTrainer trainer, StepTime stepTime) {
    this(participant, null, trainer, stepTime);
  }
}
