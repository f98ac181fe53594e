package org.estafette.simulation;

import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/**
 * A round of a worker that overlaps training and exchange. Like all simulated steps, its steps are
 * computed when it ends; the overlap ends at the step at which the base parameters arrived.
 */
final class SimulatedOverlap {
  final long round;
  final TrainOrder order;
  ScheduledEvent.Trained end;
  private final double began;

  /** Whether it started from the previous round's result, before the server answered. */
  private final boolean overlaps;

  /** The overlapped round after it; null if the worker has to wait for one. */
  @Nullable TrainOrder next;

  /** Steps taken before the base arrived; −1 until it does. */
  private int stepsBeforeBase = -1;

  /** Whether all its steps are done, and only the base is missing. */
  boolean stalled;

  SimulatedOverlap(
      boolean overlaps,
      long round,
      TrainOrder order,
      @Nullable TrainOrder next,
      double began,
      double seconds,
      int era) {
    this.overlaps = overlaps;
    this.round = round;
    this.order = order;
    this.next = next;
    this.began = began;
    this.end = new ScheduledEvent.Trained(round, order, seconds, era);
  }

  /** Whether it still waits for its base parameters. */
  boolean awaitsBase() {
    return overlaps && stepsBeforeBase < 0;
  }

  /** Records that its base parameters arrived at virtual second {@code now}. */
  void baseArrived(double now, @Nullable TrainOrder next) {
    stepsBeforeBase = stepsBy(now);
    this.next = next;
  }

  /** Steps that are done at the first step boundary from {@code now} on. */
  int stepsBy(double now) {
    double steps = (now - began) / end.seconds() * order.steps();
    return stalled ? order.steps() : (int) Math.clamp(Math.ceil(steps - 1e-9), 0, order.steps());
  }

  /** The time at which that many steps are done. */
  double doneAt(int steps) {
    return began + end.seconds() * steps / order.steps();
  }

  /** Takes all steps; {@code loaded} is the starting point or, if it overlaps, the base. */
  TrainedRound train(LocalTrainer trainer, Lease loaded) {
    if (!overlaps) {
      trainer.loadShared(loaded);
      return trainer.train(order, () -> false);
    }
    trainer.startOverlap();
    int[] taken = {0};
    TrainedRound result =
        trainer.train(
            order,
            () -> {
              if (taken[0]++ == stepsBeforeBase) {
                endOverlap(trainer, loaded.vector());
              }
              return false;
            });
    if (stepsBeforeBase == order.steps()) {
      endOverlap(trainer, loaded.vector());
    }
    return result;
  }

  private static void endOverlap(LocalTrainer trainer, FlatVector base) {
    trainer.startBaseUpload(base).await();
    trainer.endOverlap();
  }

  /** Runs the first steps of an abandoned round, whose effect on the inner optimizer remains. */
  TrainedRound trainAbandoned(LocalTrainer trainer, int steps) {
    trainer.startOverlap();
    int[] taken = {0};
    return trainer.train(order, () -> taken[0]++ == steps);
  }
}
