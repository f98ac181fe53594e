package org.estafette.lab.experiment.compression;

import java.util.function.IntFunction;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.random.RandomStream;
import org.estafette.algorithm.train.Sgd;
import org.estafette.lab.experiment.Rounds;
import org.estafette.lab.experiment.Sender;
import org.estafette.memory.Float64Vector;

/**
 * Workers with functions ½Σ aₖᵢxᵢ² − bₖᵢxᵢ whose gradients at the common optimum are far from 0,
 * although their mean is 0. Gradients are exact, so any remaining error is due to compression.
 */
final class HeterogeneousQuadratics {
  private static final double RATE = 0.02;
  private static final int STEPS = 4000;

  private final double[][] curvature;
  private final double[][] slope;
  private final double[] optimum;

  HeterogeneousQuadratics(int workers, int dimension, long seed) {
    RandomStream random = CounterRandom.stream(CounterRandom.key(seed, 21));
    curvature = new double[workers][dimension];
    slope = new double[workers][dimension];
    optimum = new double[dimension];
    for (int i = 0; i < dimension; i++) {
      double a = 0;
      double b = 0;
      for (int k = 0; k < workers; k++) {
        curvature[k][i] = 0.5 + random.nextDouble();
        slope[k][i] = random.nextGaussian();
        a += curvature[k][i];
        b += slope[k][i];
      }
      optimum[i] = b / a;
    }
  }

  /** SGD's squared distance to the optimum, averaged over the last quarter of the steps. */
  double floor(IntFunction<Sender> senders) {
    Float64Vector x = Float64Vector.zeros(optimum.length);
    var workers = Rounds.workers(curvature.length, x, this::gradient, new Sgd(0), RATE);
    return new Rounds(x, workers, Rounds.averaging(x))
        .through(senders)
        .rounds(STEPS, 1, STEPS / 4, () -> squaredDistance(x));
  }

  private double gradient(int k, long step, Float64Vector x, Float64Vector gradient) {
    double loss = 0;
    for (int i = 0; i < optimum.length; i++) {
      double at = x.get(i);
      gradient.set(i, curvature[k][i] * at - slope[k][i]);
      loss += (0.5 * curvature[k][i] * at - slope[k][i]) * at;
    }
    return loss;
  }

  private double squaredDistance(Float64Vector x) {
    double sum = 0;
    for (int i = 0; i < optimum.length; i++) {
      sum += (x.get(i) - optimum[i]) * (x.get(i) - optimum[i]);
    }
    return sum;
  }
}
