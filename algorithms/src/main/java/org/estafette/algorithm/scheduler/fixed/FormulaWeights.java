package org.estafette.algorithm.scheduler.fixed;

import java.util.Arrays;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.function.ToDoubleFunction;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.scheduler.Contribution;
import org.estafette.algorithm.scheduler.Weighting;
import org.estafette.algorithm.train.ScaledRate;

/** Weights that follow from steps and speeds alone, whatever the pushes hold. */
public abstract class FormulaWeights implements Weighting {
  final LocalSteps schedule;

  FormulaWeights(LocalSteps schedule) {
    this.schedule = schedule;
  }

  /** For {@code outer.weight} as a number. */
  public static Weighting fixed(LocalSteps schedule, double weight) {
    return new FixedWeight(schedule, weight);
  }

  /** For {@code outer.weight = by-speed}. */
  public static Weighting bySpeed(LocalSteps schedule) {
    return new BySpeed(schedule);
  }

  /** For {@code by-speed} in an asynchronous run whose rate grows with the number of workers. */
  public static Weighting byShareOfSteps(
      LocalSteps schedule, ScaledRate rate, boolean slowOnesWait) {
    return new ByShareOfSteps(schedule, rate, slowOnesWait);
  }

  /** For {@code outer.weight = by-steps}. */
  public static Weighting bySteps(LocalSteps schedule) {
    return new BySteps(schedule);
  }

  /** For {@code by-steps} in an asynchronous run with rewards. */
  public static Weighting byRewardSteps(LocalSteps schedule) {
    return new ByRewardSteps(schedule);
  }

  static IntSummaryStatistics steps(List<Contribution> round) {
    return round.stream().mapToInt(part -> part.work().steps()).summaryStatistics();
  }

  static double[] equal(List<Contribution> round, double weight) {
    double[] weights = new double[round.size()];
    Arrays.fill(weights, weight);
    return weights;
  }

  /** Weights that add up to 1. If no update has a size, all count equally. */
  static double[] proportional(List<Contribution> round, ToDoubleFunction<Contribution> size) {
    double[] weights = new double[round.size()];
    double total = 0;
    for (int j = 0; j < weights.length; j++) {
      weights[j] = size.applyAsDouble(round.get(j));
      total += weights[j];
    }
    for (int j = 0; j < weights.length; j++) {
      weights[j] = total > 0 ? weights[j] / total : 1.0 / weights.length;
    }
    return weights;
  }
}
