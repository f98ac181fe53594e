package org.estafette.lab.experiment.compression;

import java.util.Arrays;
import java.util.function.IntFunction;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.Rules;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.train.Sgd;
import org.estafette.lab.experiment.Rates;
import org.estafette.lab.experiment.Rounds;
import org.estafette.lab.experiment.Sender;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.Precision;

/**
 * Workers that learn a matrix W from its products with random vectors, some directions of which are
 * much rarer than others. The server has Nesterov's momentum.
 */
final class MatrixRegression {
  static final int ROWS = 40;
  static final int COLUMNS = 30;
  static final Layout LAYOUT = Layout.builder().add("w", ROWS, COLUMNS).build();
  private static final int WORKERS = 4;
  private static final int STEPS = 300;
  private static final int BATCH = 32;
  private static final double DECAY = 0.85;
  private static final double[] RATES = {0.01, 0.02, 0.05, 0.1};

  private final double[] truth = new double[ROWS * COLUMNS];

  /** Standard deviation of each element of the random vectors. */
  private final double[] sizes = new double[COLUMNS];

  private final long key;

  MatrixRegression(long seed) {
    this.key = CounterRandom.key(seed, 24);
    Arrays.setAll(truth, i -> CounterRandom.gaussian(key, i));
    Arrays.setAll(sizes, j -> Math.pow(DECAY, j));
  }

  /** The lowest final loss over several learning rates, relative to the initial loss. */
  double best(IntFunction<? extends Sender> senders) {
    return Rates.lowest(RATES, rate -> loss(senders, rate));
  }

  private double loss(IntFunction<? extends Sender> senders, double rate) {
    Float64Vector x = Float64Vector.zeros(LAYOUT.length());

    LinearOuter server = new LinearOuter(new Rules.Nesterov(1, 0.9), x.length(), Precision.FLOAT64);
    return new Rounds(x, Rounds.workers(WORKERS, x, this::gradient, new Sgd(0), rate), server)
        .through(senders)
        .rounds(STEPS, 1, STEPS / 10, () -> loss(x));
  }

  private double loss(Float64Vector x) {
    double left = 0;
    double all = 0;
    for (int i = 0; i < truth.length; i++) {
      double weight = sizes[i % COLUMNS] * sizes[i % COLUMNS];
      left += weight * (x.get(i) - truth[i]) * (x.get(i) - truth[i]);
      all += weight * truth[i] * truth[i];
    }
    return left / all;
  }

  private double gradient(int worker, long step, Float64Vector x, Float64Vector gradient) {
    double[] at = x.toArray();
    double[] sum = new double[truth.length];
    double[] input = new double[COLUMNS];
    double loss = 0;
    for (int sample = 0; sample < BATCH; sample++) {
      long drawn = CounterRandom.key(key, 2 + worker, step, sample);
      for (int j = 0; j < COLUMNS; j++) {
        input[j] = sizes[j] * CounterRandom.gaussian(drawn, j);
      }
      for (int i = 0; i < ROWS; i++) {
        double off = 0;
        for (int j = 0; j < COLUMNS; j++) {
          off += (at[i * COLUMNS + j] - truth[i * COLUMNS + j]) * input[j];
        }
        loss += 0.5 * off * off / BATCH;
        for (int j = 0; j < COLUMNS; j++) {
          sum[i * COLUMNS + j] += off * input[j] / BATCH;
        }
      }
    }
    gradient.copyFrom(Float64Vector.of(sum));
    return loss;
  }
}
