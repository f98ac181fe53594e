package org.estafette.algorithm.privacy;

import org.estafette.notice.Require;

/**
 * Accounts for the privacy loss of rounds with Gaussian noise: Rényi differential privacy of the
 * sampled Gaussian mechanism (Mironov, Talwar and Zhang, arXiv 1908.10530), converted to (ε, δ) as
 * by Canonne, Kamath and Steinke (arXiv 2004.00010). Neighbouring runs differ by all data of one
 * worker.
 */
public final class PrivacyAccountant {
  private static final int POINTS = 2000;

  /** Deviations from the noise's mean beyond which the integrand is 0 in float64. */
  private static final double WIDTH = 14;

  /** 1.1, 1.2 … 10.9, 12, 13 … 63. */
  private static final double[] ORDERS = new double[151];

  static {
    for (int i = 0; i < ORDERS.length; i++) {
      ORDERS[i] = i < 99 ? 1.1 + i / 10.0 : i - 87;
    }
  }

  private final double[] perRound = new double[ORDERS.length];

  /**
   * For rounds with constant noise and sampling.
   *
   * @param noise standard deviation of the noise on the sum, relative to the largest contribution
   * @param sampling probability with which a worker takes part in a round
   */
  public PrivacyAccountant(double noise, double sampling) {
    Require.argument(
        noise > 0 && sampling > 0 && sampling <= 1,
        "noise=%s, sampling=%s (expected > 0, in (0, 1])",
        noise,
        sampling);
    for (int i = 0; i < ORDERS.length; i++) {
      perRound[i] = divergence(ORDERS[i], noise, sampling);
    }
  }

  /** The Rényi divergence of order α that a round adds at most. */
  static double divergence(double order, double noise, double sampling) {
    double variance = noise * noise;
    if (sampling == 1) {
      return order / (2 * variance);
    }
    // log E[((1 − q) + q·exp((2z − 1)/2σ²))^α] for normal z. The trapezoidal rule is as exact as
    // float64 for such a function.
    double from = -WIDTH * noise;
    double step = (order + 2 * WIDTH * noise) / POINTS;
    double[] logarithms = new double[POINTS + 1];
    double max = Double.NEGATIVE_INFINITY;
    for (int i = 0; i <= POINTS; i++) {
      double z = from + i * step;
      double ratio = mixture((2 * z - 1) / (2 * variance), sampling);
      logarithms[i] = order * ratio - z * z / (2 * variance);
      max = Math.max(max, logarithms[i]);
    }
    double sum = 0;
    for (double logarithm : logarithms) {
      sum += Math.exp(logarithm - max);
    }
    double moment = max + Math.log(sum * step) - Math.log(noise * Math.sqrt(2 * Math.PI));
    return Math.max(0, moment) / (order - 1);
  }

  /** log((1 − q) + q·eᵗ) without overflow. */
  private static double mixture(double t, double q) {
    return t < 30
        ? Math.log1p(q * Math.expm1(t))
        : t + Math.log(q) + Math.log1p((1 - q) / q * Math.exp(-t));
  }

  /** ε after that many rounds, for failure probability δ. */
  public double epsilon(long rounds, double delta) {
    return rounds == 0 ? 0 : epsilonAfter(nothing(), rounds, delta);
  }

  private double epsilonAfter(double[] spent, long rounds, double delta) {
    double[] sum = spent.clone();
    addTo(sum, rounds);
    return epsilon(sum, delta);
  }

  /** The divergences before the first round, by the index of the order. */
  static double[] nothing() {
    return new double[ORDERS.length];
  }

  void addTo(double[] divergences, long rounds) {
    for (int i = 0; i < ORDERS.length; i++) {
      divergences[i] += rounds * perRound[i];
    }
  }

  /**
   * ε of given divergences.
   *
   * @param divergence by the index of the order
   */
  static double epsilon(double[] divergence, double delta) {
    double min = Double.POSITIVE_INFINITY;
    for (int i = 0; i < ORDERS.length; i++) {
      double a = ORDERS[i];
      double epsilon =
          divergence[i] + Math.log((a - 1) / a) - (Math.log(delta) + Math.log(a)) / (a - 1);
      min = Math.min(min, epsilon);
    }
    return Math.max(0, min);
  }

  /** The smallest achievable ε: below it, no amount of noise suffices for even one round. */
  public static double minEpsilon(double delta) {
    // Slightly above the limit for infinite noise.
    return 1.01 * epsilon(nothing(), delta);
  }

  /**
   * The smallest noise multiplier with which that many rounds stay within ε.
   *
   * @throws IllegalArgumentException if no amount of noise suffices
   */
  public static double noiseFor(double epsilon, double delta, long rounds, double sampling) {
    return noiseFor(nothing(), epsilon, delta, rounds, sampling);
  }

  /** The same after rounds whose divergences add up to {@code spent}. */
  static double noiseFor(
      double[] spent, double epsilon, double delta, long rounds, double sampling) {
    double least = Math.max(minEpsilon(delta), Math.nextUp(epsilon(spent, delta)));
    Require.argument(
        epsilon >= least, "epsilon=%s with delta=%s (expected >= %.3g)", epsilon, delta, least);
    double low = 0;
    double high = 1;
    while (new PrivacyAccountant(high, sampling).epsilonAfter(spent, rounds, delta) > epsilon) {
      low = high;
      high *= 2;
    }
    while (high - low > 1e-4 * high) {
      double noise = (low + high) / 2;
      if (new PrivacyAccountant(noise, sampling).epsilonAfter(spent, rounds, delta) > epsilon) {
        low = noise;
      } else {
        high = noise;
      }
    }
    return high;
  }
}
