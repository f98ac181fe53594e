package org.estafette.lab.experiment.optimizer;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.algorithm.train.Sgd;
import org.estafette.lab.experiment.DiagonalQuadratics;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.Rates;
import org.estafette.lab.experiment.Rounds;
import org.estafette.memory.Float64Vector;
import org.estafette.methods.train.DeltaSgd;

/** Untuned Δ-SGD against SGD at the best rate of a grid, on clients of unequal curvature. */
final class DeltaSgdClaims implements OptimizerClaims {
  private static final int CLIENTS = 10;
  private static final int DIMENSION = 30;
  private static final int TASKS = 9;

  /** Powers of 10. */
  private static final double[] SPREADS = {0, 0.5, 1, 1.5};

  @Override
  public List<Claim> measure(Effort effort) {
    List<String> seen = new ArrayList<>();
    double sum = 0;
    for (double power : SPREADS) {
      double[] ratios = new double[TASKS];
      for (int i = 0; i < TASKS; i++) {
        long seed = TASKS * effort.seed() + i;
        ratios[i] =
            ratio(DiagonalQuadratics.steeper(CLIENTS, DIMENSION, Math.pow(10, power), seed));
      }
      Arrays.sort(ratios);
      sum += ratios[TASKS / 2];
      seen.add(text("%.2f", ratios[TASKS / 2]));
    }
    return List.of(
        new Claim(
            "untuned, its loss is within 10 % of SGD's at the best rate of a grid, averaged over"
                + " curvature ratios between clients of up to 1, 3, 10 and 32",
            "ratios " + String.join(", ", seen) + ", medians of " + TASKS,
            sum / SPREADS.length <= 1.1));
  }

  private static double ratio(DiagonalQuadratics task) {
    double best =
        Rates.lowest(new double[] {0.001, 0.01, 0.1, 1}, rate -> loss(task, new Sgd(0), rate));
    return loss(task, new DeltaSgd(0.2, 2, 0.1, 0, false), 1) / best;
  }

  private static double loss(DiagonalQuadratics task, InnerOptimizer inner, double rate) {
    Float64Vector x = Float64Vector.zeros(DIMENSION);
    return new Rounds(x, Rounds.workers(CLIENTS, x, task, inner, rate), Rounds.averaging(x))
        .rounds(30, 5, 1, () -> task.loss(x));
  }
}
