package org.estafette.algorithm.scheduler;

import java.util.Collection;
import java.util.List;

/** All workers of an asynchronous server. */
public interface Crowd {
  /** Every machine that the server has known. */
  Collection<? extends Machine> all();

  /** The number of those that are {@linkplain Machine#active active}. */
  int count();

  /** The speed of the fastest of them; NaN if no speed is known. */
  double fastestSpeed();

  /** That machine's share of their total speed. */
  double shareOfFastest();

  /** The steps that are in the model. */
  long stepsDone();

  /** How many times as fast as that speed a group is together; unknown speeds count as it. */
  static double together(List<? extends Machine> group, double speed) {
    return group.stream()
        .mapToDouble(machine -> machine.speed() / speed)
        .map(ratio -> Double.isNaN(ratio) ? 1 : ratio)
        .sum();
  }

  /** The share of a group's total speed that its fastest machine has. */
  static double shareOfFastest(List<? extends Machine> group) {
    double fastest =
        group.stream()
            .mapToDouble(Machine::speed)
            .filter(speed -> !Double.isNaN(speed))
            .max()
            .orElse(Double.NaN);
    return 1 / together(group, fastest);
  }
}
