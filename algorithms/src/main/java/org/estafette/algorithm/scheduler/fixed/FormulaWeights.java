package org.estafette.algorithm.scheduler.fixed;

import java.util.Arrays;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.function.ToDoubleFunction;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.scheduler.Contribution;
import org.estafette.algorithm.scheduler.Weighting;

/** Weights that follow from steps and speeds alone, whatever the pushes hold. */
abstract class FormulaWeights implements Weighting {
  final LocalSteps schedule;

  FormulaWeights(LocalSteps schedule) {
    this.schedule = schedule;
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
