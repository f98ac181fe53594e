package org.estafette.kernel;

/** Rounding to bfloat16, the upper half of a float32: to the nearest, ties to even. */
final class Bfloat16 {
  /** The bits of every NaN, which rounding could otherwise turn into a number. */
  static final int NAN = 0x7fc00000;

  private Bfloat16() {}

  /** The bits of the rounded value as a float32. */
  static int bits(float value) {
    int bits = Float.floatToRawIntBits(value);
    return Float.isNaN(value) ? NAN : (bits + 0x7fff + (bits >>> 16 & 1)) & 0xffff0000;
  }

  /** Rounds n floats and writes them as floats. */
  static void round(long from, long to, int n) {
    for (int i = BlockQuantizer.VECTORIZED ? Bfloat16Vector.round(from, to, n) : 0; i < n; i++) {
      RawMemory.set(to + 4L * i, Float.intBitsToFloat(bits(RawMemory.get(from + 4L * i))));
    }
  }
}
