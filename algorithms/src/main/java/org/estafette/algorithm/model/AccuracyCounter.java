package org.estafette.algorithm.model;

import org.estafette.device.Device;
import org.estafette.device.DeviceVector;

/** Counts the rows whose largest logit is that of their class. */
public final class AccuracyCounter {
  private final float[] logits;

  public AccuracyCounter(int rows, int classes) {
    this.logits = new float[Math.multiplyExact(rows, classes)];
  }

  /**
   * Ties go to the lower class; a row that contains a NaN counts as wrong.
   *
   * @param from where the rows' labels begin
   */
  public int count(
      Device device, DeviceVector source, int[] labels, int from, int rows, int classes) {
    device.download(source, logits, rows * classes);
    int hits = 0;
    for (int r = 0; r < rows; r++) {
      hits += isHit(r * classes, labels[from + r], classes) ? 1 : 0;
    }
    return hits;
  }

  /** Writes the class with the largest logit of each row, from the index {@code from} on. */
  public void predict(
      Device device, DeviceVector source, int[] into, int from, int rows, int classes) {
    device.download(source, logits, rows * classes);
    for (int r = 0; r < rows; r++) {
      int best = 0;
      for (int c = 1; c < classes; c++) {
        best = logits[r * classes + c] > logits[r * classes + best] ? c : best;
      }
      into[from + r] = best;
    }
  }

  private boolean isHit(int row, int label, int classes) {
    float own = logits[row + label];
    boolean hit = !Float.isNaN(own);
    for (int c = 0; c < classes && hit; c++) {
      float other = logits[row + c];
      hit = c < label ? other < own : other <= own;
    }
    return hit;
  }
}
