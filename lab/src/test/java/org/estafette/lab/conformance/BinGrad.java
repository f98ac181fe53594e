package org.estafette.lab.conformance;

import java.util.Arrays;

/**
 * One bit of each element: BinGrad-b (arXiv 2002.11082), whose elements become the mean of their
 * side of a threshold.
 *
 * @param threshold the smallest value of the upper side
 * @param low mean of the lower side
 * @param high mean of the upper side
 */
record BinGrad(double threshold, double low, double high) {
  /** The cheap choice: split at the mean. */
  static BinGrad atMean(double[] v) {
    return at(v, Arrays.stream(v).average().orElseThrow());
  }

  /** The least squared error: the threshold is halfway between both means. */
  static BinGrad best(double[] v) {
    BinGrad before;
    BinGrad now = atMean(v);
    do {
      before = now;
      now = at(v, (before.low + before.high) / 2);
    } while (now.threshold != before.threshold);
    return now;
  }

  private static BinGrad at(double[] v, double threshold) {
    return new BinGrad(
        threshold,
        Arrays.stream(v).filter(x -> x < threshold).average().orElse(threshold),
        Arrays.stream(v).filter(x -> x >= threshold).average().orElse(threshold));
  }

  /**
   * BinGrad-pb has levels ±b, random rounding between them and clipping outside. The b with the
   * least error is Σ |v|/n over all |v| > b.
   */
  static double symmetric(double[] v) {
    double low = 0;
    double high = Arrays.stream(v).map(Math::abs).max().orElseThrow();
    for (int i = 0; i < 60; i++) {
      double b = (low + high) / 2;
      double sum = Arrays.stream(v).map(Math::abs).filter(x -> x > b).sum();
      if (sum / v.length > b) {
        low = b;
      } else {
        high = b;
      }
    }
    return (low + high) / 2;
  }

  /** The quantized value of an element. */
  double of(double element) {
    return element < threshold ? low : high;
  }
}
