package org.estafette.memory;

import org.apiguardian.api.API;

/** Element type of a {@link FlatVector}. */
@API(status = API.Status.STABLE)
public enum Precision {
  /** 4 bytes, off-heap: used for training. */
  FLOAT32(Float.BYTES),
  /** 8 bytes, on-heap: the reference for exact tests of algorithms. */
  FLOAT64(Double.BYTES);

  private final int bytes;

  Precision(int bytes) {
    this.bytes = bytes;
  }

  /** Bytes of one element. */
  public int bytes() {
    return bytes;
  }

  /** A new vector of zeros. */
  public FlatVector zeros(long length) {
    return switch (this) {
      case FLOAT32 -> Float32Vector.allocate(length);
      case FLOAT64 -> Float64Vector.zeros(length);
    };
  }
}
