package org.estafette.lab.experiment.optimizer;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.List;
import org.estafette.algorithm.train.Momentum;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.methods.train.Lamb;
import org.estafette.methods.train.Lars;

/**
 * Layer-wise learning rates against SGD with momentum: large batches, six layers, no warm-up, ten
 * epochs.
 */
final class LarsClaims implements OptimizerClaims {
  private static final int ROWS = 8192;
  private static final int LARGE = 2048;
  private static final int PARTS = 8;
  private static final int STEPS = 10 * ROWS / LARGE;

  @Override
  public List<Claim> measure(Effort effort) {
    Perceptron largeBatch = new Perceptron(3, ROWS, 5, 48, LARGE, effort.seed());
    Perceptron parted = new Perceptron(3, ROWS, 5, 48, LARGE / PARTS, effort.seed());
    // Of each grid, the quick form only has the rates that are best with most seeds.
    boolean quick = effort.quick();
    double[] large = quick ? new double[] {0.3, 1} : new double[] {0.1, 0.3, 1, 3};
    double[] small = quick ? new double[] {0.03} : new double[] {0.003, 0.01, 0.03, 0.1};
    double sgd = largeBatch.best(new Momentum(0.9, false, 1e-4), STEPS, large).loss();
    return List.of(
        claim("CLARS", parted.best(new Lars(PARTS, 0.9, 1e-4), STEPS, small).loss(), sgd),
        claim("LARS", largeBatch.best(new Lars(1, 0.9, 1e-4), STEPS, small).loss(), sgd),
        claim("LAMB", largeBatch.best(new Lamb(0.9, 0.999, 1e-6, 0.01), STEPS, small).loss(), sgd));
  }

  private static Claim claim(String method, double loss, double sgd) {
    return new Claim(
        method
            + ": with large batches and no warm-up, a lower loss than SGD, each at its best rate",
        text("%.3f against %.3f", loss, sgd),
        loss < sgd);
  }
}
