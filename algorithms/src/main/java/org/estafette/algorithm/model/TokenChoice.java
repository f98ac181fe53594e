package org.estafette.algorithm.model;

import java.util.Arrays;

/** Chooses tokens by their logits. */
final class TokenChoice {
  private final double[] weights;

  TokenChoice(int vocabulary) {
    weights = new double[vocabulary];
  }

  /**
   * A token.
   *
   * @param uniform a random number in [0, 1)
   */
  int of(float[] logits, Sampling sampling, double uniform) {
    int likeliest = 0;
    for (int i = 1; i < logits.length; i++) {
      if (logits[i] > logits[likeliest]) {
        likeliest = i;
      }
    }
    if (sampling.temperature() == 0) {
      return likeliest;
    }
    double threshold = threshold(logits, sampling.topK());
    double sum = 0;
    for (int i = 0; i < logits.length; i++) {
      weights[i] =
          logits[i] >= threshold
              ? Math.exp((logits[i] - logits[likeliest]) / sampling.temperature())
              : 0;
      sum += weights[i];
    }
    double left = uniform * sum;
    for (int i = 0; i < weights.length; i++) {
      left -= weights[i];
      if (weights[i] > 0 && left < 0) {
        return i;
      }
    }
    return likeliest;
  }

  /** The K-th largest logit. */
  private static double threshold(float[] logits, int topK) {
    if (topK == 0 || topK >= logits.length) {
      return Double.NEGATIVE_INFINITY;
    }
    // The largest K so far, ascending. Insertions are rare, so a large vocabulary costs little.
    float[] largest = Arrays.copyOf(logits, topK);
    Arrays.sort(largest);
    for (int i = topK; i < logits.length; i++) {
      if (logits[i] > largest[0]) {
        int at = 0;
        while (at + 1 < topK && largest[at + 1] < logits[i]) {
          largest[at] = largest[at + 1];
          at++;
        }
        largest[at] = logits[i];
      }
    }
    return largest[0];
  }
}
