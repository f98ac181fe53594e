package org.estafette.algorithm.model;

import java.util.Arrays;

/** Chooses tokens by their logits. */
final class TokenChoice {
  private final int[] eligible;
  private final double[] weights;

  TokenChoice(int vocabulary) {
    eligible = new int[vocabulary];
    weights = new double[vocabulary];
  }

  /**
   * A token.
   *
   * @param uniform a random number in [0, 1)
   */
  int of(float[] logits, Sampling sampling, double uniform) {
    int likeliest = likeliest(logits);
    float largest = logits[likeliest];
    if (sampling.temperature() == 0) {
      return likeliest;
    }
    float threshold = threshold(logits, sampling.topK());
    int count = 0;
    double sum = 0;
    for (int i = 0; i < logits.length; i++) {
      if (logits[i] >= threshold) {
        eligible[count] = i;
        weights[count] = Math.exp((logits[i] - largest) / sampling.temperature());
        sum += weights[count++];
      }
    }
    double left = uniform * sum;
    for (int i = 0; i < count; i++) {
      left -= weights[i];
      if (weights[i] > 0 && left < 0) {
        return eligible[i];
      }
    }
    return likeliest;
  }

  /** The first token with the largest logit. */
  static int likeliest(float[] logits) {
    int likeliest = 0;
    float largest = logits[0];
    for (int i = 1; i < logits.length; i++) {
      if (logits[i] > largest) {
        likeliest = i;
        largest = logits[i];
      }
    }
    return likeliest;
  }

  /** The K-th largest logit. */
  private static float threshold(float[] logits, int topK) {
    if (topK == 0 || topK >= logits.length) {
      return Float.NEGATIVE_INFINITY;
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
