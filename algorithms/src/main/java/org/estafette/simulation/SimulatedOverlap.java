package org.estafette.simulation;

import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.memory.FlatVector;
import org.jspecify.annotations.Nullable;

/**
 * A round of a worker that overlaps training and exchange. Like all simulated steps, its steps are
 * computed when it ends; the rebase is applied at the step at which the base parameters arrived.
 */
final class SimulatedOverlap {
  final long round;
  final TrainOrder order;
  final ScheduledEvent.Trained end;
  private final double began;

  /** Whether it started from the previous round's result, before the server answered. */
  private final boolean provisional;

  /** The prefetched next round; null if the worker has to wait for one. */
  @Nullable TrainOrder prefetched;

  /** Steps taken before the base arrived; −1 until it does. */
  private int stepsBeforeBase = -1;

  /** Whether all its steps are done, and only the base is missing. */
  boolean stalled;

  SimulatedOverlap(
      boolean provisional,
      long round,
      TrainOrder order,
      @Nullable TrainOrder prefetched,
      double began,
      double seconds,
      int era) {
    this.provisional = provisional;
    this.round = round;
    this.order = order;
    this.prefetched = prefetched;
    this.began = began;
    this.end = new ScheduledEvent.Trained(round, order, seconds, era);
  }

  /** Whether it still waits for its base parameters. */
  boolean awaitsBase() {
    return provisional && stepsBeforeBase < 0;
  }

  /** Records that its base parameters arrived at virtual second {@code now}. */
  void baseArrived(double now, @Nullable TrainOrder next) {
    stepsBeforeBase = stepsBy(now);
    prefetched = next;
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

  /** Takes all steps; {@code loaded} is the starting point or, if provisional, the base. */
  TrainedRound train(LocalTrainer trainer, FlatVector loaded) {
    if (!provisional) {
      trainer.load(loaded);
      return trainer.train(order, () -> false);
    }
    trainer.startProvisionalRound();
    int[] taken = {0};
    TrainedRound result =
        trainer.train(
            order,
            () -> {
              if (taken[0]++ == stepsBeforeBase) {
                rebase(trainer, loaded);
              }
              return false;
            });
    if (stepsBeforeBase == order.steps()) {
      rebase(trainer, loaded);
    }
    return result;
  }

  private static void rebase(LocalTrainer trainer, FlatVector base) {
    trainer.startBaseUpload(base).await();
    trainer.rebase();
  }

  /** Runs the first steps of an abandoned round, whose effect on the inner optimizer remains. */
  TrainedRound trainAbandoned(LocalTrainer trainer, int steps) {
    trainer.startProvisionalRound();
    int[] taken = {0};
    return trainer.train(order, () -> taken[0]++ == steps);
  }
}
