package org.estafette.lab.experiment.optimizer;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.List;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.random.RandomStream;
import org.estafette.algorithm.train.EstimatedGradients;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.Rounds;
import org.estafette.memory.Float64Vector;
import org.estafette.methods.train.ProximalSgd;
import org.estafette.methods.train.ZerothOrder;
import org.estafette.methods.train.ZerothOrder.Reduction;

/** Zeroth-order methods with equal numbers of evaluations, on a sigmoid loss with an L1 penalty. */
final class ZerothOrderClaims implements OptimizerClaims {
  private static final int SAMPLES = 200;
  private static final int WIDTH = 20;
  private static final double PENALTY = 1e-3;

  /** Estimates of one sample's gradient that each method may make. */
  private static final int ESTIMATES = 5000;

  private final double[][] rows = new double[SAMPLES][WIDTH];
  private final double[] signs = new double[SAMPLES];

  @Override
  public List<Claim> measure(Effort effort) {
    RandomStream random = CounterRandom.stream(CounterRandom.key(effort.seed(), 10));
    for (int i = 0; i < SAMPLES; i++) {
      double score = random.nextGaussian();
      for (int j = 0; j < WIDTH; j++) {
        rows[i][j] = random.nextGaussian();
        score += j < 5 ? rows[i][j] : 0;
      }
      signs[i] = Math.signum(score);
    }
    double sgd = best(Reduction.PLAIN, ESTIMATES);
    // A snapshot takes an estimate for every sample, and each step two.
    double svrg = best(Reduction.SVRG, ESTIMATES * SAMPLES / (3 * SAMPLES));
    double saga = best(Reduction.SAGA, ESTIMATES - SAMPLES);
    return List.of(
        new Claim(
            "with the same number of loss evaluations, SAGA gets closer to a minimum than SVRG, and"
                + " SVRG closer than SGD",
            text("proximal gradient %.1e, %.1e, %.1e", saga, svrg, sgd),
            saga < svrg && svrg < sgd));
  }

  /** The smallest norm of the proximal gradient over four rates. */
  private double best(Reduction reduction, int steps) {
    double best = Double.POSITIVE_INFINITY;
    for (double rate : new double[] {0.03, 0.1, 0.3, 1}) {
      ZerothOrder source =
          new ZerothOrder(
              reduction, SAMPLES, SAMPLES, 0, 1e-3, (step, n) -> CounterRandom.below(11, step, n));
      EstimatedGradients inner = new EstimatedGradients(new ProximalSgd(PENALTY), source);
      Float64Vector x = Rounds.alone(Float64Vector.zeros(WIDTH), this::sample, inner, rate, steps);
      best = Math.min(best, proximalGradient(x));
    }
    return best;
  }

  /** The loss 1/(1 + exp(±aᵀx)) of one sample. */
  private double sample(int shard, long step, Float64Vector x, Float64Vector gradient) {
    int i = (int) step;
    double score = 0;
    for (int j = 0; j < WIDTH; j++) {
      score += rows[i][j] * x.get(j);
    }
    double loss = 1 / (1 + Math.exp(signs[i] * score));
    double slope = -signs[i] * loss * (1 - loss);
    for (int j = 0; j < WIDTH; j++) {
      gradient.set(j, slope * rows[i][j]);
    }
    return loss;
  }

  /** ‖x − prox(x − ∇f(x))‖: 0 at a stationary point. */
  private double proximalGradient(Float64Vector x) {
    Float64Vector one = Float64Vector.zeros(WIDTH);
    Float64Vector next = Float64Vector.of(x.toArray());
    for (int i = 0; i < SAMPLES; i++) {
      sample(0, i, x, one);
      next.axpy(-1.0 / SAMPLES, one);
    }
    double sum = 0;
    for (int j = 0; j < WIDTH; j++) {
      double y = next.get(j);
      double shrunk = Math.copySign(Math.max(Math.abs(y) - PENALTY, 0), y);
      sum += (x.get(j) - shrunk) * (x.get(j) - shrunk);
    }
    return Math.sqrt(sum);
  }
}
