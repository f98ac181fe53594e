package org.estafette.methods.flow;

import java.util.Arrays;
import org.estafette.notice.Require;

/**
 * y = W·x + b. The arrays are neither copied nor modified.
 *
 * @param weight [out][in], as torch's Linear has it
 */
public record Dense(double[][] weight, double[] bias) {

  /**
   * @throws IllegalArgumentException if there is not one bias for each row
   */
  public Dense {
    Require.argument(
        weight.length != 0 && weight.length == bias.length,
        "a weight of %s rows with %s biases (expected one for each row)",
        weight.length,
        bias.length);
  }

  int inputs() {
    return weight[0].length;
  }

  int outputs() {
    return weight.length;
  }

  void apply(double[] x, double[] y) {
    for (int o = 0; o < weight.length; o++) {
      y[o] = bias[o] + dot(weight[o], x);
    }
  }

  /** Uses four partial sums, because a single sum would wait for each addition. */
  private static double dot(double[] a, double[] b) {
    double s0 = 0;
    double s1 = 0;
    double s2 = 0;
    double s3 = 0;
    int i = 0;
    for (; i + 3 < a.length; i += 4) {
      s0 += a[i] * b[i];
      s1 += a[i + 1] * b[i + 1];
      s2 += a[i + 2] * b[i + 2];
      s3 += a[i + 3] * b[i + 3];
    }
    for (; i < a.length; i++) {
      s0 += a[i] * b[i];
    }
    return (s0 + s1) + (s2 + s3);
  }

  /** dx = Wᵀ·dy. */
  void backward(double[] dy, double[] dx) {
    Arrays.fill(dx, 0);
    for (int o = 0; o < weight.length; o++) {
      double[] row = weight[o];
      double d = dy[o];
      for (int i = 0; i < row.length; i++) {
        dx[i] += d * row[i];
      }
    }
  }
}
