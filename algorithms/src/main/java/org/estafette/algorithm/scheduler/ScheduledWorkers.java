package org.estafette.algorithm.scheduler;

import java.util.Collection;
import java.util.List;

/** All workers of a server. */
public interface ScheduledWorkers {
  /** Every worker that the server has known. */
  Collection<? extends ScheduledWorker> all();

  /** The number of those that are {@linkplain ScheduledWorker#active active}. */
  int count();

  /** The steps per second of the fastest active worker; NaN if no speed is known. */
  double fastestSpeed();

  /** The fastest active worker's share of the total speed of all that are active. */
  double shareOfFastest();

  /** The steps that are in the model. */
  long stepsDone();

  /** A group's total speed as a multiple of {@code speed}. A worker of unknown speed adds 1. */
  static double together(List<? extends ScheduledWorker> group, double speed) {
    return group.stream()
        .mapToDouble(worker -> worker.speed() / speed)
        .map(ratio -> Double.isNaN(ratio) ? 1 : ratio)
        .sum();
  }

  /** The share of a group's total speed that its fastest worker has. */
  static double shareOfFastest(List<? extends ScheduledWorker> group) {
    double fastest =
        group.stream()
            .mapToDouble(ScheduledWorker::speed)
            .filter(speed -> !Double.isNaN(speed))
            .max()
            .orElse(Double.NaN);
    return 1 / together(group, fastest);
  }
}
