package org.estafette.lab.experiment.optimizer;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.Arrays;
import java.util.List;
import org.estafette.algorithm.outer.AveragingOuter;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.schedule.WarmupCosine;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.lab.experiment.DiagonalQuadratics;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.Rounds;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Precision;

/** The running mean at a constant learning rate against a rate that decays, on noisy gradients. */
final class AveragingClaims implements OptimizerClaims {
  private static final int DIMENSION = 20;
  private static final int STEPS = 4000;
  private static final double RATE = 0.3;
  private static final int RUNS = 10;

  @Override
  public List<Claim> measure(Effort effort) {
    double[] mean = new double[2];
    double[] decayed = new double[2];
    for (int run = 0; run < RUNS; run++) {
      long seed = RUNS * effort.seed() + run;
      add(losses(LearningRate.constant(RATE), true, seed), mean);
      add(losses(new WarmupCosine(STEPS, 0, RATE, 0), false, seed), decayed);
    }
    return List.of(
        new Claim(
            "halfway through the run, its loss is 5 times lower than with a decaying rate, and at"
                + " the end about as low",
            text(
                "halfway %.4f against %.4f, at the end %.4f against %.4f",
                mean[0], decayed[0], mean[1], decayed[1]),
            5 * mean[0] <= decayed[0] && mean[1] <= 1.5 * decayed[1]));
  }

  private static void add(double[] losses, double[] to) {
    for (int i = 0; i < to.length; i++) {
      to[i] += losses[i] / RUNS;
    }
  }

  /** The losses halfway and at the end, each averaged over a window of steps. */
  private static double[] losses(LearningRate rate, boolean averaged, long seed) {
    double[] curvature = new double[DIMENSION];
    Arrays.setAll(curvature, i -> Math.pow(10, -i / (DIMENSION - 1.0)));
    DiagonalQuadratics task = DiagonalQuadratics.alone(curvature);
    Float64Vector x = Float64Vector.zeros(DIMENSION);
    x.fill(1);
    AveragingOuter server =
        new AveragingOuter(Rounds.averaging(x), 0.998, DIMENSION, Precision.FLOAT64);
    FlatVector average = server.vectors().getOrDefault(AveragingOuter.AVERAGE, x);
    Float64Vector step = Float64Vector.zeros(DIMENSION);
    long key = CounterRandom.key(seed, 12);
    double[] sums = new double[2];
    int window = STEPS / 20;
    for (int t = 0; t < STEPS; t++) {
      task.lossAndGradient(0, t, x, step);
      for (int i = 0; i < DIMENSION; i++) {
        step.set(i, step.get(i) + CounterRandom.gaussian(key, (long) t * DIMENSION + i));
      }
      step.scale(rate.at(t));
      server.apply(x, new FlatVector[] {step}, new double[] {1}, 1);
      Float64Vector measured = averaged ? (Float64Vector) average : x;
      if (Math.abs(t - STEPS / 2) < window / 2) {
        sums[0] += task.loss(measured) / (window - 1);
      } else if (t >= STEPS - window) {
        sums[1] += task.loss(measured) / window;
      }
    }
    return sums;
  }
}
