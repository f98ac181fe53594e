package org.estafette.lab.experiment.compression;

import java.util.List;

/**
 * A channel over which workers send numbers as amplitudes, all at once, so that the receiver has
 * their sum with noise: white and Gaussian, of variance 1 for each number, while the worker with
 * the largest norm uses the full power p. Scaled back, the mean of the vectors x_w of W workers
 * arrives as
 *
 * <pre>
 * Σ x_w/W + max_w ‖x_w‖/(W·√p) · N(0, I)
 * </pre>
 *
 * @param power p, for one vector
 */
public record NoisyChannel(double power) {
  /** Normal random numbers. */
  @FunctionalInterface
  public interface Noise {
    double at(int element);
  }

  /** The noisy mean that the receiver gets. */
  public double[] receive(List<double[]> sent, Noise noise) {
    double[] mean = new double[sent.getFirst().length];
    double largest = 0;
    for (double[] x : sent) {
      double squares = 0;
      for (int i = 0; i < mean.length; i++) {
        mean[i] += x[i] / sent.size();
        squares += x[i] * x[i];
      }
      largest = Math.max(largest, Math.sqrt(squares));
    }
    double deviation = deviation(largest, sent.size());
    for (int i = 0; i < mean.length; i++) {
      mean[i] += deviation * noise.at(i);
    }
    return mean;
  }

  /**
   * Standard deviation of the noise on a number of the mean.
   *
   * @param norm of the longest vector
   */
  public double deviation(double norm, int workers) {
    return norm / (workers * Math.sqrt(power));
  }
}
