package org.estafette.algorithm.peer;

import org.estafette.algorithm.train.TrainOrder;
import org.jspecify.annotations.Nullable;

/**
 * A worker's position in its data and in the learning-rate schedule. Both follow from the number of
 * finished rounds, since a worker that joins late or falls behind skips rounds.
 */
final class RoundOrders {
  private RoundPace pace;
  private @Nullable RoundPace next;
  private double nextPosition;
  private boolean paced;

  /** The finished rounds, the steps and the schedule position when the present pace began. */
  private long since;

  private long steps;
  private double position;

  RoundOrders(RoundPace first) {
    this.pace = first;
  }

  /**
   * Changes the pace from the next round on.
   *
   * @param reached position in the schedule that the run has reached at least
   */
  void change(RoundPace to, double reached) {
    next = to;
    nextPosition = reached;
  }

  /**
   * The local steps after {@code done} rounds: each worker trains on the shard with its slot's
   * number.
   */
  TrainOrder order(int slot, long done) {
    if (next != null) {
      steps = stepsAfter(done);
      // The first stride assumes all configured workers, so the schedule runs ahead if fewer take
      // part.
      boolean ahead =
          !paced
              && nextPosition > 0
              && positionAfter(done) > nextPosition + 2 * next.steps() * next.stride();
      paced = true;
      position = ahead ? Math.max(0, nextPosition) : Math.max(positionAfter(done), nextPosition);
      since = done;
      pace = next;
      next = null;
    }
    return new TrainOrder(
        pace.steps(), slot, stepsAfter(done), positionAfter(done), pace.stride(), 0, pace.share());
  }

  private long stepsAfter(long done) {
    return steps + Math.multiplyExact(done - since, pace.steps());
  }

  private double positionAfter(long done) {
    return position + (done - since) * pace.steps() * pace.stride();
  }

  /** Factor on the latest round's pseudo-gradient. */
  double length() {
    return pace.length();
  }
}
