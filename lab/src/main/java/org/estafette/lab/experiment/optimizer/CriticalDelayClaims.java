package org.estafette.lab.experiment.optimizer;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.Arrays;
import java.util.List;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.server.ParameterServer;
import org.estafette.algorithm.server.ServerPlan;
import org.estafette.algorithm.train.GradientNoise;
import org.estafette.algorithm.train.ReferenceTrainer;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.IdealCluster;
import org.estafette.lab.experiment.Rounds;
import org.estafette.memory.Float64Vector;

/** The largest stable learning rate by noise and delay. */
final class CriticalDelayClaims implements OptimizerClaims {
  private static final int[] NOISES = {1, 8, 64};
  private static final int[] DELAYS = {1, 4, 16};

  @Override
  public List<Claim> measure(Effort effort) {
    double min = Double.POSITIVE_INFINITY;
    double max = 0;
    StringBuilder rates = new StringBuilder();
    for (int noise : NOISES) {
      for (int delay : DELAYS) {
        double rate = largestRate(noise, delay, effort.quick() ? 18 : 30);
        double c = (2 / rate - noise) / delay;
        min = Math.min(min, c);
        max = Math.max(max, c);
        rates.append(text("%s%.3g", rates.isEmpty() ? "" : ", ", rate));
      }
    }
    int workers = 5;
    double limit = GradientNoise.largestRate(workers - 1);
    double below = distance(workers, 0.97 * limit);
    double above = distance(workers, 1.03 * limit);
    return List.of(
        new Claim(
            "the largest stable rates for noise M of 1, 8, 64 and delays τ of 1, 4, 16 are"
                + " 2/(M + cτ), c in 1 … 2",
            text("c %.2f … %.2f; rates %s", min, max, rates),
            min >= 0.999 && max <= 2),
        new Claim(
            "5 asynchronous workers are stable up to the rate for a delay of 4, and not beyond",
            text("after 2000 pushes x = %.1e at 0.97 of it, %.1e at 1.03", below, above),
            below < 1e-3 && above > 1));
  }

  /**
   * The rate at which the second moments of the last parameters neither grow nor shrink, for a
   * quadratic whose stochastic gradient is one of M coordinates scaled by M.
   */
  private static double largestRate(int noise, int delay, int halvings) {
    double stable = 0;
    double unstable = 2.0 / noise + 0.1;
    for (int i = 0; i < halvings; i++) {
      double rate = (stable + unstable) / 2;
      if (growth(noise, delay, rate) < 1) {
        stable = rate;
      } else {
        unstable = rate;
      }
    }
    return stable;
  }

  /** Growth per step of E[x_i·x_j] over the last τ + 1 parameters, after many steps. */
  private static double growth(int noise, int delay, double rate) {
    int n = delay + 1;
    double[][] moments = new double[n][n];
    for (double[] row : moments) {
      Arrays.fill(row, 1);
    }
    double logarithm = 0;
    int steps = 400 * n;
    for (int t = 0; t < steps; t++) {
      double[][] next = new double[n][n];
      // x' = x − rate·M·b·x_τ, where b is 1 with probability 1/M and otherwise 0.
      next[0][0] =
          moments[0][0]
              - 2 * rate * moments[0][delay]
              + rate * rate * noise * moments[delay][delay];
      for (int i = 1; i < n; i++) {
        next[0][i] = moments[0][i - 1] - rate * moments[delay][i - 1];
        next[i][0] = next[0][i];
        System.arraycopy(moments[i - 1], 0, next[i], 1, n - 1);
      }
      double size = 0;
      for (int i = 0; i < n; i++) {
        size += next[i][i];
      }
      for (double[] row : next) {
        for (int j = 0; j < n; j++) {
          row[j] /= size;
        }
      }
      logarithm += t >= steps / 2 ? Math.log(size) : 0;
      moments = next;
    }
    return Math.exp(logarithm / (steps / 2));
  }

  /** |x| after pushes of x²/2's gradients by equally fast workers, from x = 1. */
  private static double distance(int workers, double rate) {
    Float64Vector x = Float64Vector.of(1);
    ServerPlan plan =
        IdealCluster.plan(
            workers, new LocalSteps.Fixed(1), Long.MAX_VALUE, ServerPlan.ScheduleScope.RUN);
    ParameterServer server = new ParameterServer(plan, x, Rounds.averaging(x));

    ReferenceTrainer.Objective parabola =
        (shard, step, at, gradient) -> {
          gradient.copyFrom(at);
          return at.squaredNorm() / 2;
        };
    IdealCluster.run(
        server,
        workers,
        () -> new ReferenceTrainer(1, parabola, _ -> rate),
        () -> server.version() >= 2000);
    return Math.abs(x.get(0));
  }
}
