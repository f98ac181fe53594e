package org.estafette.algorithm;

import org.estafette.algorithm.train.TrainOrder;
import org.jspecify.annotations.Nullable;

/**
 * A worker's next round.
 *
 * @param round number of the round, counted per worker
 * @param order what to train
 * @param reason how the number of steps was chosen, for the log and the worker statistics
 * @param overlapped the order for round + 1 if the worker may start it before this round's push is
 *     answered; null if it must wait for the answer
 * @param format the encoding that the server asks for; null if the worker chooses
 */
public record Assignment(
    long round,
    TrainOrder order,
    String reason,
    @Nullable TrainOrder overlapped,
    @Nullable PushFormat format) {

  /** This assignment, moved to begin at that step of the data. */
  public Assignment from(long step) {
    TrainOrder next = overlapped == null ? null : overlapped.from(step + order.steps());
    return new Assignment(round, order.from(step), reason, next, format);
  }

  /** This assignment for one phase of a multi-exchange round. */
  public Assignment atPhase(int phase) {
    return new Assignment(round, order.atPhase(phase), reason, overlapped, format);
  }
}
