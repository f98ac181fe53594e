package org.estafette.algorithm.train;

/**
 * The variance of gradients across small batches, which determines the largest useful batch and the
 * tolerable delay (Stich et al., arXiv 2103.02351). The estimate needs two sizes of batches; it is
 * that of the gradient noise scale (McCandlish et al., arXiv 1812.06162).
 *
 * @param variance S, the trace of the covariance of one sample's gradient
 * @param signal G², the squared norm of the mean gradient
 */
public record GradientNoise(double variance, double signal) {
  /**
   * The unbiased estimate.
   *
   * @param small samples of a small batch
   * @param meanSquare mean of the squared norms of the small batches' gradients
   * @param large samples of the large batch, more than of a small one
   * @param square squared norm of its gradient
   */
  public static GradientNoise of(double small, double meanSquare, double large, double square) {
    return new GradientNoise(
        (meanSquare - square) / (1 / small - 1 / large),
        (large * square - small * meanSquare) / (large - small));
  }

  /**
   * The critical batch size M: up to M samples the learning rate can scale linearly with the batch,
   * and a delay of up to M samples costs almost nothing. Infinite if the signal is lost in the
   * noise.
   */
  public double critical() {
    return signal > 0 ? 1 + Math.max(0, variance) / signal : Double.POSITIVE_INFINITY;
  }

  /**
   * The largest learning rate, times the smoothness L, at which gradient descent without noise
   * stays stable if each gradient is used {@code delay} steps late.
   */
  public static double largestRate(long delay) {
    return 2 * Math.sin(Math.PI / (2 * (2.0 * delay + 1)));
  }
}
