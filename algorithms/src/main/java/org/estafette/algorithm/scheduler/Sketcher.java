package org.estafette.algorithm.scheduler;

import org.estafette.algorithm.guard.CoordinateSample;
import org.estafette.memory.ReadableVector;

/** Reduces an update to a sketch: a few coordinates in 8 bits, enough to compare directions. */
public final class Sketcher {
  /** The cosine of two such sketches is off by about 0.03, which averages out over many pairs. */
  public static final int MOST_COORDINATES = 1024;

  private final CoordinateSample sample;
  private final double[] values;
  private final byte[] sketch;

  /** All sketchers for vectors of one length read the same coordinates. */
  public Sketcher(long length) {
    this.sample = new CoordinateSample(length, MOST_COORDINATES, 0);
    this.values = new double[sample.size()];
    this.sketch = new byte[sample.size()];
  }

  /** The update's sketch, which is valid until the next call. */
  public byte[] of(ReadableVector update) {
    sample.read(update, values);
    double largest = 0;
    for (double value : values) {
      largest = Math.max(largest, Math.abs(value));
    }
    for (int i = 0; i < values.length; i++) {
      sketch[i] = (byte) Math.round(Byte.MAX_VALUE * values[i] / largest); // NaN gives 0.
    }
    return sketch;
  }
}
