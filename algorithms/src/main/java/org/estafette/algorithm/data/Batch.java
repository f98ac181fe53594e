package org.estafette.algorithm.data;

import org.apiguardian.api.API;

/** The samples of one training or evaluation step. Batches are allocated once and refilled. */
@API(status = API.Status.STABLE)
public sealed interface Batch {
  /** Samples in this batch: sequences of a text, rows of features. */
  int size();

  /** The batch's size for throughput metrics: tokens of a text, rows of features. */
  int tokens();

  /** The number of terms over which the loss is a mean: the targets that are not marks. */
  default int counted() {
    return tokens();
  }

  /** Its {@link #tokens} without those that are padding. */
  default int unpadded() {
    return tokens();
  }

  /**
   * Sequences of tokens. A sequence is either one window of a text, in which every target counts,
   * or a pack of whole {@link Example examples}. In a pack, some targets are marks: {@link
   * #IGNORED}, {@link #END} or {@link #PADDING}. Only models that {@code readsExamples} get packs.
   *
   * @param size sequences, B
   * @param length tokens of each, T
   * @param inputs B×T tokens, row-major
   * @param targets B×T tokens: the successor of each input, or a mark
   */
  record Tokens(int size, int length, int[] inputs, int[] targets) implements Batch {
    /** The input is read, but its successor does not count in the loss. */
    public static final int IGNORED = -1;

    /** The input is the last of its example. The next input begins anew, at position 0. */
    public static final int END = -2;

    /** The input belongs to no example. Padding lasts to the end of its sequence. */
    public static final int PADDING = -3;

    public static Tokens of(int size, int length) {
      return new Tokens(size, length, new int[size * length], new int[size * length]);
    }

    @Override
    public int tokens() {
      return size * length;
    }

    @Override
    public int counted() {
      int counted = 0;
      for (int i = 0; i < size * length; i++) {
        counted += targets[i] >= 0 ? 1 : 0;
      }
      return counted;
    }

    @Override
    public int unpadded() {
      int unpadded = 0;
      for (int i = 0; i < size * length; i++) {
        unpadded += targets[i] != PADDING ? 1 : 0;
      }
      return unpadded;
    }
  }

  /**
   * Rows of features with a class each.
   *
   * @param size rows, B
   * @param width features of a row, D
   * @param features B×D numbers, row-major
   * @param labels B classes
   */
  record Rows(int size, int width, float[] features, int[] labels) implements Batch {
    public static Rows of(int size, int width) {
      return new Rows(size, width, new float[size * width], new int[size]);
    }

    @Override
    public int tokens() {
      return size;
    }
  }
}
