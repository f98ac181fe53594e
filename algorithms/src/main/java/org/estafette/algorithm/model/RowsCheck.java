package org.estafette.algorithm.model;

import org.estafette.algorithm.data.Batch;
import org.estafette.notice.Texts;

/** Validates batches of rows, because device memory has no bounds checks. */
public final class RowsCheck {
  private RowsCheck() {}

  public static Batch.Rows check(Batch given, int maxRows, int width, int classes) {
    if (!(given instanceof Batch.Rows rows)) {
      throw new IllegalArgumentException(
          "batch=" + given.getClass().getSimpleName() + " (expected Rows: features with classes)");
    }
    if (rows.size() < 1 || rows.size() > maxRows || rows.width() != width) {
      throw new IllegalArgumentException(
          Texts.format(
              "batch of %d rows of %d features (expected 1 … %d rows of %d)",
              rows.size(), rows.width(), maxRows, width));
    }

    for (int i = 0; i < rows.size(); i++) {
      int label = rows.labels()[i];
      if (label < 0 || label >= classes) {
        throw new IllegalArgumentException(
            Texts.format("label %d of row %d (expected 0 … %d)", label, i, classes - 1));
      }
    }
    return rows;
  }
}
