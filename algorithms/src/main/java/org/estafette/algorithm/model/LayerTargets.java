package org.estafette.algorithm.model;

import java.util.Arrays;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.random.CounterRandom;

/**
 * Targets for the hidden layers when training without a backward pass: the signs of a random
 * projection of the labels, the same on all workers. A ReLU, which is never negative, gets 0 in
 * place of −1.
 */
final class LayerTargets {
  private final int[] widths;
  private final float off;
  private final float[] rows;

  /**
   * Targets for layers of these widths.
   *
   * @param widths of the input, the hidden layers and the output
   * @param batch maximum rows per batch
   */
  LayerTargets(int[] widths, int batch, MlpConfig.Activation activation) {
    this.widths = widths;
    this.off = activation == MlpConfig.Activation.RELU ? 0 : -1;
    int widest = Arrays.stream(widths, 1, widths.length - 1).max().orElse(0);
    this.rows = new float[batch * widest];
  }

  /** The targets of a hidden layer, row by row; valid until the next call. */
  float[] of(int layer, Batch.Rows batch) {
    int width = widths[layer];
    long key = CounterRandom.key(layer, width);
    for (int r = 0; r < batch.size(); r++) {
      long first = (long) batch.labels()[r] * width;
      for (int i = 0; i < width; i++) {
        rows[r * width + i] = CounterRandom.bits(key, first + i) < 0 ? off : 1;
      }
    }
    return rows;
  }
}
