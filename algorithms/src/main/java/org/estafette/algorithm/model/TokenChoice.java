package org.estafette.algorithm.model;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import org.estafette.kernel.RowKernels;
import org.estafette.memory.Float32Vector;

/** Chooses tokens by their logits. */
final class TokenChoice {
  /** Tokens whose weights are summed, so that a draw can skip them together. */
  private static final int BLOCK = 256;

  private final Float32Vector offHeap;

  /** Probabilities up to rounding, and zeros to the end of the last block. */
  private final float[] weights;

  /** The sum of the weights before each block, and lastly that of all. */
  private final double[] before;

  /** The token if there is no choice, or else −1. */
  private int certain;

  TokenChoice(int vocabulary) {
    int blocks = Math.ceilDiv(vocabulary, BLOCK);
    offHeap = Float32Vector.allocate(vocabulary);
    weights = new float[blocks * BLOCK];
    before = new double[blocks + 1];
  }

  /** Prepares any number of draws from these logits, which it may overwrite. */
  void weigh(float[] logits, Sampling sampling) {
    if (sampling.temperature() == 0) {
      certain = likeliest(logits);
      return;
    }
    int n = logits.length;
    if (sampling.topK() > 0 && sampling.topK() < n) {
      float threshold = threshold(logits, sampling.topK());
      for (int i = 0; i < n; i++) {
        logits[i] = logits[i] >= threshold ? logits[i] : Float.NEGATIVE_INFINITY;
      }
    }
    float scale =
        Math.clamp((float) (1 / sampling.temperature()), Float.MIN_NORMAL, Float.MAX_VALUE);
    MemorySegment.copy(logits, 0, offHeap.segment(), ValueLayout.JAVA_FLOAT, 0, n);
    RowKernels.best().causalSoftmax(offHeap.address(), n, 1, n, n, scale);
    MemorySegment.copy(offHeap.segment(), ValueLayout.JAVA_FLOAT, 0, weights, 0, n);
    for (int block = 1; block < before.length; block++) {
      before[block] = before[block - 1] + sumOfBlock((block - 1) * BLOCK);
    }
    // The logits of a model that has diverged give no probabilities.
    certain = total() > 0 ? -1 : likeliest(logits);
  }

  private double sumOfBlock(int first) {
    double sum = 0;
    for (int i = first; i < first + BLOCK; i += 4) {
      sum += (weights[i] + weights[i + 1]) + (weights[i + 2] + weights[i + 3]);
    }
    return sum;
  }

  private double total() {
    return before[before.length - 1];
  }

  /** The first token whose cumulative probability exceeds a number in [0, 1). */
  int token(double uniform) {
    if (certain >= 0) {
      return certain;
    }
    double target = uniform * total();
    int block = 0;
    while (before[block + 1] <= target) {
      block++;
    }
    double left = target - before[block];
    int token = 0;
    for (int i = block * BLOCK; i < (block + 1) * BLOCK && left >= 0; i++) {
      if (weights[i] > 0) {
        token = i;
        left -= weights[i];
      }
    }
    return token;
  }

  /** Like {@link #token}, but it takes the avoided token only if no other has a chance. */
  int otherThan(int avoided, double uniform) {
    if (certain >= 0) {
      return certain;
    }
    // The sums of the blocks have lost what is tiny beside the avoided token.
    double others = 0;
    for (int i = 0; i < weights.length; i++) {
      others += i == avoided ? 0 : weights[i];
    }
    double left = uniform * others;
    int token = avoided;
    for (int i = 0; i < weights.length && left >= 0; i++) {
      if (i != avoided && weights[i] > 0) {
        token = i;
        left -= weights[i];
      }
    }
    return token;
  }

  /** The logarithm of the probability with which {@link #token} has chosen this one. */
  float logProbability(int token) {
    return certain >= 0 ? 0 : (float) StrictMath.log(weights[token] / total());
  }

  /** The first token with the largest logit. */
  private static int likeliest(float[] logits) {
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
