package org.estafette.format.safetensors;

/**
 * The element types of the safetensors format. Only those that are {@link #isFloating} can be read
 * into vectors.
 */
public enum Dtype {
  F64(8),
  I64(8),
  U64(8),
  F32(4),
  I32(4),
  U32(4),
  F16(2),
  BF16(2),
  I16(2),
  U16(2),
  /** float8 with 2 bits of mantissa. */
  F8_E5M2(1),
  /** float8 with 3 bits of mantissa. */
  F8_E4M3(1),
  I8(1),
  /** Bytes. */
  U8(1),
  /** One byte each. */
  BOOL(1);

  private final int bytes;

  Dtype(int bytes) {
    this.bytes = bytes;
  }

  /** Bytes of one element. */
  public int bytes() {
    return bytes;
  }

  /** Whether elements are floating-point numbers that are read and written. */
  public boolean isFloating() {
    return this == F64 || this == F32 || this == F16 || this == BF16;
  }

  /** The bits of a number in bfloat16, rounded to nearest even; NaN stays NaN. */
  public static short bfloat16(float value) {
    int bits = Float.floatToRawIntBits(value);
    return (short)
        ((Float.isNaN(value) ? bits | 0x400000 : bits + 0x7fff + (bits >>> 16 & 1)) >>> 16);
  }

  static float ofBfloat16(short bits) {
    return Float.intBitsToFloat(bits << 16);
  }
}
