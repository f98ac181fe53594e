package org.estafette.algorithm.data;

import org.apiguardian.api.API;
import org.estafette.notice.Require;
import org.estafette.notice.Texts;

/**
 * Rows of features, each with a class and a source for non-iid partitions. The arrays are neither
 * modified nor copied, which would double the memory.
 *
 * @param width features of a row, D
 * @param features rows×D numbers, row-major
 * @param labels a class for each row, from 0
 * @param sources a source for each row, from 0: for most tasks the class
 */
@API(status = API.Status.STABLE)
public record RowTable(int width, float[] features, int[] labels, int[] sources) {
  /**
   * @throws IllegalArgumentException if the lengths do not fit
   */
  public RowTable {
    Require.argument(
        width >= 1 && features.length == (long) width * labels.length,
        "width=%s, features=%s, labels=%s (expected features = width * labels)",
        width,
        features.length,
        labels.length);
    Require.argument(
        sources.length == labels.length,
        "sources=%s, labels=%s (expected equal numbers)",
        sources.length,
        labels.length);
  }

  /** Number of rows. */
  public int rows() {
    return labels.length;
  }

  /**
   * An empty table whose sources are its classes.
   *
   * @throws IllegalArgumentException if it would not fit one array
   */
  public static RowTable empty(int rows, int width) {
    long size = (long) rows * width;
    if (size > Integer.MAX_VALUE - 8) {
      throw new IllegalArgumentException(
          Texts.format(
              "rows=%s, width=%s (expected a product of at most %s)",
              rows, width, Integer.MAX_VALUE - 8));
    }
    HeapRoom.check(rows, (size + rows) * Float.BYTES);
    int[] labels = new int[rows];
    return new RowTable(width, new float[(int) size], labels, labels);
  }

  void copyRow(int row, Batch.Rows into, int position) {
    System.arraycopy(features, row * width, into.features(), position * width, width);
    into.labels()[position] = labels[row];
  }
}
