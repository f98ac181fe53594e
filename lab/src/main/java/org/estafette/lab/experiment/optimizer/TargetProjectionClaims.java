package org.estafette.lab.experiment.optimizer;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.List;
import org.estafette.algorithm.model.Score;
import org.estafette.algorithm.train.EstimatedGradients;
import org.estafette.algorithm.train.Sgd;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.methods.train.TargetProjection;

/** tpSGD against backpropagation, each at its best rate, on a net with one hidden layer. */
final class TargetProjectionClaims implements OptimizerClaims {
  private static final int STEPS = 1500;

  @Override
  public List<Claim> measure(Effort effort) {
    Perceptron task = new Perceptron(1, 20_000, 1, 64, 32, effort.seed());
    Score back = task.best(new Sgd(0), STEPS, 0.03, 0.1, 0.3);
    Score forward =
        task.best(
            new EstimatedGradients(new Sgd(0), new TargetProjection()),
            STEPS,
            0.003,
            0.01,
            0.03,
            0.1);
    return List.of(
        new Claim(
            "without a backward pass, within 5 points of backpropagation on a shallow net",
            text(
                "%.1f %% accuracy, with backpropagation %.1f %%",
                100 * forward.accuracy(), 100 * back.accuracy()),
            forward.accuracy() >= back.accuracy() - 0.05));
  }
}
