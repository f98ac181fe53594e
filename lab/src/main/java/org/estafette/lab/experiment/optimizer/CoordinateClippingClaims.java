package org.estafette.lab.experiment.optimizer;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.Arrays;
import java.util.List;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.lab.experiment.DiagonalQuadratics;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.Rates;
import org.estafette.lab.experiment.Rounds;
import org.estafette.memory.Float64Vector;
import org.estafette.methods.train.CoordinateClipping;

/** Clipping coordinates where four of 200 are much steeper than the rest. */
final class CoordinateClippingClaims implements OptimizerClaims {
  private static final int DIMENSION = 200;
  private static final int STEPS = 160;

  @Override
  public List<Claim> measure(Effort effort) {
    double[] curvatures = new double[DIMENSION];
    long key = CounterRandom.key(effort.seed(), 7);
    Arrays.setAll(curvatures, i -> i < 4 ? 400 : 0.5 + CounterRandom.uniform(key, i));
    DiagonalQuadratics task = DiagonalQuadratics.alone(curvatures);
    double plain = best(task, 0);
    double two = best(task, 0.02);
    double five = best(task, 0.05);
    double ten = best(task, 0.1);
    return List.of(
        new Claim(
            "clipping 2, 5 or 10 % of the coordinates gives a loss 100 times lower, each at its"
                + " best rate",
            text("%.1e, %.1e, %.1e; without clipping %.1e", two, five, ten, plain),
            100 * Math.max(two, Math.max(five, ten)) <= plain));
  }

  private static double best(DiagonalQuadratics task, double fraction) {
    Float64Vector start = Float64Vector.zeros(DIMENSION);
    start.fill(1);
    CoordinateClipping method = new CoordinateClipping(fraction, 0, 0);
    return Rates.lowest(
        Rates.powers(-18, 4), rate -> task.loss(Rounds.alone(start, task, method, rate, STEPS)));
  }
}
