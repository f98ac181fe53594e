package org.estafette.kernel;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/** {@link WeightKernels} in plain loops: the reference, and for what fills no whole block. */
final class WeightKernelsScalar {
  private static final int BLOCK = WeightQuantizer.BLOCK;

  /** Weights that {@link #store} holds on the heap at a time. */
  private static final int PIECE = 128 * BLOCK;

  private WeightKernelsScalar() {}

  static void widen(WeightFormat format, long from, long to, int n) {
    for (int i = 0; i < n; i++) {
      set(to + 4L * i, weight(format, from, i));
    }
  }

  static void toBfloat16(WeightFormat format, long from, long to, int n) {
    for (int i = 0; i < n; i++) {
      setHalf(to + 2L * i, (short) (Bfloat16.bits(weight(format, from, i)) >>> 16));
    }
  }

  static void store(WeightFormat format, long from, long to, int n) {
    switch (format) {
      case FLOAT32 -> MemorySegment.copy(RawMemory.ALL, from, RawMemory.ALL, to, 4L * n);
      case BFLOAT16 -> toBfloat16(WeightFormat.FLOAT32, from, to, n);
      case FLOAT16 -> {
        for (int i = 0; i < n; i++) {
          setHalf(to + 2L * i, Float.floatToFloat16(get(from + 4L * i)));
        }
      }
      case Q8_0 -> quantize(WeightQuantizer.Q8_0, from, to, n);
      case Q4_0 -> quantize(WeightQuantizer.Q4_0, from, to, n);
    }
  }

  static void dotRows(WeightFormat format, long weights, int rows, int columns, long x, long out) {
    for (int r = 0; r < rows; r++) {
      set(out + 4L * r, dot(format, weights + r * format.bytes(columns), x, columns));
    }
  }

  static float dot(WeightFormat format, long row, long x, int n) {
    float sum = 0;
    for (int i = 0; i < n; i++) {
      sum += weight(format, row, i) * get(x + 4L * i);
    }
    return sum;
  }

  static void sumRows(
      WeightFormat format, long weights, long stride, int rows, int columns, long x, long out) {
    for (int c = 0; c < columns; c++) {
      float sum = 0;
      for (int r = 0; r < rows; r++) {
        // Fused as in the vector loops, so that a column has the same sum in either.
        sum = Math.fma(weight(format, weights + r * stride, c), get(x + 4L * r), sum);
      }
      set(out + 4L * c, sum);
    }
  }

  static float get(long address) {
    return RawMemory.ALL.get(ValueLayout.JAVA_FLOAT_UNALIGNED, address);
  }

  static void set(long address, float value) {
    RawMemory.ALL.set(ValueLayout.JAVA_FLOAT_UNALIGNED, address, value);
  }

  private static void quantize(WeightQuantizer quantizer, long from, long to, int n) {
    for (long at = 0; at < n; at += PIECE) {
      long count = Math.min(PIECE, n - at);
      quantizer.quantize(
          RawMemory.ALL.asSlice(from + 4 * at, 4 * count).toArray(ValueLayout.JAVA_FLOAT_UNALIGNED),
          RawMemory.ALL.asSlice(to + quantizer.bytes(at), quantizer.bytes(count)));
    }
  }

  private static float weight(WeightFormat format, long from, int i) {
    return switch (format) {
      case FLOAT32 -> get(from + 4L * i);
      case BFLOAT16 -> Float.intBitsToFloat(half(from + 2L * i) << 16);
      case FLOAT16 -> Float.float16ToFloat(half(from + 2L * i));
      case Q8_0 -> quantized(WeightQuantizer.Q8_0, from + i / BLOCK * 34L, i % BLOCK);
      case Q4_0 -> quantized(WeightQuantizer.Q4_0, from + i / BLOCK * 18L, i % BLOCK);
    };
  }

  private static float quantized(WeightQuantizer quantizer, long block, int i) {
    return Float.float16ToFloat(half(block)) * quantizer.level(RawMemory.ALL, block, i);
  }

  private static short half(long address) {
    return RawMemory.ALL.get(ValueLayout.JAVA_SHORT_UNALIGNED, address);
  }

  private static void setHalf(long address, short half) {
    RawMemory.ALL.set(ValueLayout.JAVA_SHORT_UNALIGNED, address, half);
  }
}
