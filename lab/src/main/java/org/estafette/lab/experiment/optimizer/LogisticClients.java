package org.estafette.lab.experiment.optimizer;

import java.util.Arrays;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.random.RandomStream;
import org.estafette.algorithm.train.ReferenceTrainer;
import org.estafette.memory.Float64Vector;

/**
 * Full-batch logistic regression with an L2 penalty. Heterogeneous clients differ in their feature
 * means and in their true weights.
 */
final class LogisticClients implements ReferenceTrainer.Objective {
  static final int WIDTH = 20;
  private static final double RIDGE = 1e-3;

  private final double[][][] rows;
  private final double[][] signs;

  LogisticClients(int clients, int perClient, double heterogeneity, long seed) {
    RandomStream random = CounterRandom.stream(CounterRandom.key(seed, 3));
    double[] truth = new double[WIDTH];
    Arrays.setAll(truth, i -> random.nextGaussian());
    rows = new double[clients][perClient][WIDTH];
    signs = new double[clients][perClient];
    for (int c = 0; c < clients; c++) {
      double[] own = new double[WIDTH];
      double[] centre = new double[WIDTH];
      for (int i = 0; i < WIDTH; i++) {
        own[i] = truth[i] + heterogeneity * random.nextGaussian();
        centre[i] = heterogeneity * random.nextGaussian();
      }
      for (int r = 0; r < perClient; r++) {
        double score = 0;
        for (int i = 0; i < WIDTH; i++) {
          // Features of very different size, so that the problem is badly conditioned.
          rows[c][r][i] = (centre[i] + random.nextGaussian()) * Math.pow(10, -1.0 * i / WIDTH);
          score += own[i] * rows[c][r][i];
        }
        signs[c][r] = random.nextDouble() < 1 / (1 + Math.exp(-2 * score)) ? 1 : -1;
      }
    }
  }

  @Override
  public double lossAndGradient(int client, long step, Float64Vector x, Float64Vector gradient) {
    double[] at = x.toArray();
    double[] sum = new double[WIDTH];
    double loss = 0;
    int n = rows[client].length;
    for (int r = 0; r < n; r++) {
      double[] row = rows[client][r];
      double margin = 0;
      for (int i = 0; i < WIDTH; i++) {
        margin += at[i] * row[i];
      }
      margin *= signs[client][r];
      loss += Math.max(0, -margin) + Math.log1p(Math.exp(-Math.abs(margin)));
      double slope = -signs[client][r] / (1 + Math.exp(margin));
      for (int i = 0; i < WIDTH; i++) {
        sum[i] += slope * row[i];
      }
    }
    double norm = 0;
    for (int i = 0; i < WIDTH; i++) {
      norm += at[i] * at[i];
      gradient.set(i, sum[i] / n + RIDGE * at[i]);
    }
    return loss / n + RIDGE / 2 * norm;
  }

  double loss(Float64Vector x) {
    Float64Vector unused = Float64Vector.zeros(WIDTH);
    double loss = 0;
    for (int c = 0; c < rows.length; c++) {
      loss += lossAndGradient(c, 0, x, unused);
    }
    return loss / rows.length;
  }

  /** The minimum of the mean loss, found by accelerated gradient descent. */
  double minLoss() {
    Float64Vector x = Float64Vector.zeros(WIDTH);
    Float64Vector before = Float64Vector.zeros(WIDTH);
    Float64Vector ahead = Float64Vector.zeros(WIDTH);
    Float64Vector one = Float64Vector.zeros(WIDTH);
    double minLoss = loss(x);
    for (int t = 0; t < 4000; t++) {
      ahead.difference(x, before);
      ahead.scale(t / (t + 3.0));
      ahead.axpy(1, x);
      before.copyFrom(x);
      x.copyFrom(ahead);
      for (int c = 0; c < rows.length; c++) {
        lossAndGradient(c, 0, ahead, one);
        x.axpy(-0.3 / rows.length, one);
      }
      if (t % 50 == 49) {
        minLoss = Math.min(minLoss, loss(x));
      }
    }
    return minLoss;
  }
}
