package org.estafette.algorithm.random;

import java.util.random.RandomGenerator;
import org.estafette.notice.Require;

/**
 * The numbers of one key in order, for draws whose count is not known beforehand, such as rejection
 * sampling. Used by one thread.
 */
public final class RandomStream implements RandomGenerator {
  private final long key;
  private long counter;

  RandomStream(long key) {
    this.key = key;
  }

  @Override
  public long nextLong() {
    return CounterRandom.bits(key, counter++);
  }

  @Override
  public double nextDouble() {
    return CounterRandom.uniform(key, counter++);
  }

  @Override
  public int nextInt(int bound) {
    return (int) CounterRandom.below(key, counter++, bound);
  }

  @Override
  public double nextGaussian() {
    return CounterRandom.gaussian(key, counter++);
  }

  /**
   * Fills {@code into} with a draw of the symmetric Dirichlet distribution: non-negative numbers
   * whose sum is 1, about equal for large α, one near 1 and the rest near 0 for small α.
   *
   * @throws IllegalArgumentException if {@code alpha} is not above 0 and finite
   */
  public void nextDirichlet(double alpha, double[] into) {
    Require.argument(
        alpha > 0 && !Double.isInfinite(alpha), "alpha=%s (expected > 0 and finite)", alpha);
    // In log space, because gamma variates of small shape all underflow to 0.
    double largest = Double.NEGATIVE_INFINITY;
    for (int i = 0; i < into.length; i++) {
      into[i] = nextLogGamma(alpha);
      largest = Math.max(largest, into[i]);
    }
    double sum = 0;
    for (int i = 0; i < into.length; i++) {
      into[i] = StrictMath.exp(into[i] - largest);
      sum += into[i];
    }
    for (int i = 0; i < into.length; i++) {
      into[i] /= sum;
    }
  }

  /**
   * The logarithm of a gamma variate with this shape and scale 1: Marsaglia and Tsang (2000); below
   * shape 1 by the power of a uniform number.
   */
  double nextLogGamma(double shape) {
    if (shape < 1) {
      double uniform = 1 - nextDouble();
      return nextLogGamma(shape + 1) + StrictMath.log(uniform) / shape;
    }
    double d = shape - 1.0 / 3;
    double c = 1 / StrictMath.sqrt(9 * d);
    while (true) {
      double x = nextGaussian();
      double v = 1 + c * x;
      double logUniform = StrictMath.log(1 - nextDouble());
      if (v > 0) {
        double logV3 = 3 * StrictMath.log(v);
        if (logUniform < 0.5 * x * x + d - d * v * v * v + d * logV3) {
          return StrictMath.log(d) + logV3;
        }
      }
    }
  }
}
