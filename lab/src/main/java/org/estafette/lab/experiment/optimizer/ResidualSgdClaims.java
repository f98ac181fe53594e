package org.estafette.lab.experiment.optimizer;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.List;
import org.estafette.algorithm.model.Score;
import org.estafette.algorithm.train.Momentum;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.methods.train.ResidualSgd;

/** RSGDM against SGD with momentum, after the same number of steps at the same rate. */
final class ResidualSgdClaims implements OptimizerClaims {
  private static final int STEPS = 1000;
  private static final double RATE = 0.03;

  @Override
  public List<Claim> measure(Effort effort) {
    Perceptron task = new Perceptron(3, 20_000, 1, 64, 16, effort.seed());
    Score plain = task.train(new Momentum(0.9, false, 0), RATE, STEPS);
    Score residual = task.train(new ResidualSgd(0.1, 0.9, 0), RATE, STEPS);
    return List.of(
        new Claim(
            "generalises no worse than SGD after the same number of steps",
            text("held-out loss %.3f against %.3f", residual.loss(), plain.loss()),
            residual.loss() <= plain.loss()));
  }
}
