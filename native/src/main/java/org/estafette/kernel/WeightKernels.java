package org.estafette.kernel;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/**
 * Kernels for weights in a {@link WeightFormat}, at absolute addresses that need no alignment.
 * Counts are whole blocks. They run on the calling thread.
 */
public final class WeightKernels {
  private WeightKernels() {}

  /** Writes n weights as float32. */
  public static void widen(WeightFormat format, long from, long to, int n) {
    for (int i = 0; i < n; i++) {
      RawMemory.set(to + 4L * i, weight(format, from, i));
    }
  }

  /** Writes n weights as bfloat16, rounded to the nearest. */
  public static void toBfloat16(WeightFormat format, long from, long to, int n) {
    for (int i = 0; i < n; i++) {
      short half = (short) (Bfloat16.bits(weight(format, from, i)) >>> 16);
      RawMemory.ALL.set(ValueLayout.JAVA_SHORT, to + 2L * i, half);
    }
  }

  /** Stores n finite float32 weights in the format. */
  public static void store(WeightFormat format, long from, long to, int n) {
    MemorySegment target = RawMemory.ALL.asSlice(to, format.bytes(n));
    float[] x = RawMemory.ALL.asSlice(from, 4L * n).toArray(ValueLayout.JAVA_FLOAT_UNALIGNED);
    switch (format) {
      case FLOAT32 -> target.copyFrom(MemorySegment.ofArray(x));
      case BFLOAT16 -> toBfloat16(WeightFormat.FLOAT32, from, to, n);
      case FLOAT16 -> {
        for (int i = 0; i < n; i++) {
          target.setAtIndex(ValueLayout.JAVA_SHORT_UNALIGNED, i, Float.floatToFloat16(x[i]));
        }
      }
      case Q8_0 -> WeightQuantizer.Q8_0.quantize(x, target);
      case Q4_0 -> WeightQuantizer.Q4_0.quantize(x, target);
    }
  }

  /** out[r] = W[r]·x, for each row r of the dense matrix W; x and out are float32. */
  public static void dotRows(
      WeightFormat format, long weights, int rows, int columns, long x, long out) {
    for (int r = 0; r < rows; r++) {
      long row = weights + r * format.bytes(columns);
      float sum = 0;
      for (int c = 0; c < columns; c++) {
        sum += weight(format, row, c) * RawMemory.get(x + 4L * c);
      }
      RawMemory.set(out + 4L * r, sum);
    }
  }

  /**
   * out = Σ x[r]·W[r], over the rows r of W; x and out are float32.
   *
   * @param stride bytes from one row to the next
   */
  public static void sumRows(
      WeightFormat format, long weights, long stride, int rows, int columns, long x, long out) {
    for (int c = 0; c < columns; c++) {
      float sum = 0;
      for (int r = 0; r < rows; r++) {
        sum += weight(format, weights + r * stride, c) * RawMemory.get(x + 4L * r);
      }
      RawMemory.set(out + 4L * c, sum);
    }
  }

  private static float weight(WeightFormat format, long from, int i) {
    return switch (format) {
      case FLOAT32 -> RawMemory.ALL.get(ValueLayout.JAVA_FLOAT_UNALIGNED, from + 4L * i);
      case BFLOAT16 -> Float.intBitsToFloat(half(from + 2L * i) << 16);
      case FLOAT16 -> Float.float16ToFloat(half(from + 2L * i));
      case Q8_0 -> quantized(WeightQuantizer.Q8_0, from + format.bytes(i & -32), i & 31);
      case Q4_0 -> quantized(WeightQuantizer.Q4_0, from + format.bytes(i & -32), i & 31);
    };
  }

  private static float quantized(WeightQuantizer quantizer, long block, int i) {
    return Float.float16ToFloat(half(block)) * quantizer.level(RawMemory.ALL, block, i);
  }

  private static short half(long address) {
    return RawMemory.ALL.get(ValueLayout.JAVA_SHORT_UNALIGNED, address);
  }
}
