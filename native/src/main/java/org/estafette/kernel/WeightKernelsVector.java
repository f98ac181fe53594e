package org.estafette.kernel;

import static jdk.incubator.vector.VectorOperators.LSHL;
import static jdk.incubator.vector.VectorOperators.MAX;
import static jdk.incubator.vector.VectorOperators.XOR;
import static org.estafette.kernel.Lanes.L;
import static org.estafette.kernel.Lanes.all;
import static org.estafette.kernel.Lanes.load;
import static org.estafette.kernel.Lanes.store;
import static org.estafette.kernel.WeightLanes.INTS;
import static org.estafette.kernel.WeightLanes.bfloat16;
import static org.estafette.kernel.WeightLanes.bottomBytes;
import static org.estafette.kernel.WeightLanes.bytes;
import static org.estafette.kernel.WeightLanes.float16;
import static org.estafette.kernel.WeightLanes.highLevels;
import static org.estafette.kernel.WeightLanes.levelPairs;
import static org.estafette.kernel.WeightLanes.lowLevels;
import static org.estafette.kernel.WeightLanes.scale;
import static org.estafette.kernel.WeightLanes.storeBfloat16;
import static org.estafette.kernel.WeightLanes.storeBytes;
import static org.estafette.kernel.WeightLanes.toFloat;
import static org.estafette.kernel.WeightLanes.toInt;
import static org.estafette.kernel.WeightLanes.topBytes;

import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.IntVector;

/**
 * The loops of {@link WeightKernels}, over multiples of 32 weights. Each format has its own, so
 * that the JIT compiles only those in use, and vectors never meet a branch.
 */
final class WeightKernelsVector {
  private static final int BLOCK = WeightQuantizer.BLOCK;
  private static final int HALF = BLOCK / 2;
  private static final int Q8_BYTES = 34;
  private static final int Q4_BYTES = 18;
  private static final int SIGN = 0x80000000;

  /** Adding 0.5 would round the float just below it up to 1. */
  private static final int ALMOST_HALF = Float.floatToRawIntBits(Math.nextDown(0.5f));

  private WeightKernelsVector() {}

  static boolean supported() {
    return L >= 4 && L <= HALF && ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN;
  }

  static void widenBfloat16(long from, long to, int n) {
    for (int i = 0; i < n; i += L) {
      store(bfloat16(from + 2L * i), to + 4L * i);
    }
  }

  static void widenFloat16(long from, long to, int n) {
    for (int i = 0; i < n; i += L) {
      store(float16(from + 2L * i), to + 4L * i);
    }
  }

  static void widenQ8(long from, long to, int n) {
    long block = from;
    for (int i = 0; i < n; i += BLOCK, block += Q8_BYTES) {
      FloatVector scale = scale(block);
      for (int j = 0; j < BLOCK; j += L) {
        store(toFloat(bytes(block + 2 + j)).mul(scale), to + 4L * i + 4L * j);
      }
    }
  }

  static void widenQ4(long from, long to, int n) {
    long block = from;
    for (int i = 0; i < n; i += BLOCK, block += Q4_BYTES) {
      FloatVector scale = scale(block);
      for (int j = 0; j < HALF; j += L) {
        IntVector both = levelPairs(block + 2 + j);
        store(lowLevels(both).mul(scale), to + 4L * i + 4L * j);
        store(highLevels(both).mul(scale), to + 4L * i + 4L * (HALF + j));
      }
    }
  }

  static void narrowFloat16(long from, long to, int n) {
    for (int i = 0; i < n; i += L) {
      storeBfloat16(float16(from + 2L * i), to + 2L * i);
    }
  }

  static void narrowQ8(long from, long to, int n) {
    long block = from;
    for (int i = 0; i < n; i += BLOCK, block += Q8_BYTES) {
      FloatVector scale = scale(block);
      for (int j = 0; j < BLOCK; j += L) {
        storeBfloat16(toFloat(bytes(block + 2 + j)).mul(scale), to + 2L * i + 2L * j);
      }
    }
  }

  static void narrowQ4(long from, long to, int n) {
    long block = from;
    for (int i = 0; i < n; i += BLOCK, block += Q4_BYTES) {
      FloatVector scale = scale(block);
      for (int j = 0; j < HALF; j += L) {
        IntVector both = levelPairs(block + 2 + j);
        storeBfloat16(lowLevels(both).mul(scale), to + 2L * i + 2L * j);
        storeBfloat16(highLevels(both).mul(scale), to + 2L * i + 2L * (HALF + j));
      }
    }
  }

  static void clear(long to, int n) {
    for (int i = 0; i < n; i += L) {
      store(Lanes.zero(), to + 4L * i);
    }
  }

  static void addFloat32(long from, float factor, long to, int n) {
    for (int i = 0; i < n; i += L) {
      Lanes.addScaled(load(from + 4L * i), factor, to + 4L * i);
    }
  }

  static void addBfloat16(long from, float factor, long to, int n) {
    for (int i = 0; i < n; i += L) {
      Lanes.addScaled(bfloat16(from + 2L * i), factor, to + 4L * i);
    }
  }

  static void addFloat16(long from, float factor, long to, int n) {
    for (int i = 0; i < n; i += L) {
      Lanes.addScaled(float16(from + 2L * i), factor, to + 4L * i);
    }
  }

  static void addQ8(long from, float factor, long to, int n) {
    long block = from;
    for (int i = 0; i < n; i += BLOCK, block += Q8_BYTES) {
      FloatVector scale = scale(block);
      for (int j = 0; j < BLOCK; j += L) {
        Lanes.addScaled(toFloat(bytes(block + 2 + j)).mul(scale), factor, to + 4L * i + 4L * j);
      }
    }
  }

  static void addQ4(long from, float factor, long to, int n) {
    long block = from;
    for (int i = 0; i < n; i += BLOCK, block += Q4_BYTES) {
      FloatVector scale = scale(block);
      for (int j = 0; j < HALF; j += L) {
        IntVector both = levelPairs(block + 2 + j);
        Lanes.addScaled(lowLevels(both).mul(scale), factor, to + 4L * i + 4L * j);
        Lanes.addScaled(highLevels(both).mul(scale), factor, to + 4L * i + 4L * (HALF + j));
      }
    }
  }

  static float dotFloat32(long from, long x, int n) {
    FloatVector even = Lanes.zero();
    FloatVector odd = Lanes.zero();
    for (int i = 0; i < n; i += 2 * L) {
      even = load(from + 4L * i).fma(load(x + 4L * i), even);
      odd = load(from + 4L * (i + L)).fma(load(x + 4L * (i + L)), odd);
    }
    return Lanes.sum(even.add(odd));
  }

  static float dotBfloat16(long from, long x, int n) {
    FloatVector even = Lanes.zero();
    FloatVector odd = Lanes.zero();
    for (int i = 0; i < n; i += 2 * L) {
      even = bfloat16(from + 2L * i).fma(load(x + 4L * i), even);
      odd = bfloat16(from + 2L * (i + L)).fma(load(x + 4L * (i + L)), odd);
    }
    return Lanes.sum(even.add(odd));
  }

  static float dotFloat16(long from, long x, int n) {
    // With two sums the method would be too large for the JIT to inline all its calls.
    FloatVector sum = Lanes.zero();
    for (int i = 0; i < n; i += L) {
      sum = float16(from + 2L * i).fma(load(x + 4L * i), sum);
    }
    return Lanes.sum(sum);
  }

  static float dotQ8(long from, long x, int n) {
    FloatVector sum = Lanes.zero();
    long block = from;
    for (long at = x, end = x + 4L * n; at < end; at += 4 * BLOCK, block += Q8_BYTES) {
      FloatVector part = toFloat(bytes(block + 2)).mul(load(at));
      for (int j = L; j < BLOCK; j += L) {
        part = toFloat(bytes(block + 2 + j)).fma(load(at + 4L * j), part);
      }
      sum = part.fma(scale(block), sum);
    }
    return Lanes.sum(sum);
  }

  /** Whether a block fills a vector of ints, as {@link #dotRowsQ8} needs. */
  static boolean interleaves() {
    return 4 * L <= BLOCK;
  }

  /** With 4 lanes, elements 0 … 15 become 0 4 8 12, 1 5 9 13, 2 6 10 14, 3 7 11 15. */
  static void interleave(long from, long to, int n) {
    for (int i = 0; i < n / 4; i++) {
      long four = from + 16L * i;
      long lane = to + 4L * (i / L * 4 * L + i % L);
      Lanes.set(lane, Lanes.get(four));
      Lanes.set(lane + Lanes.BYTES, Lanes.get(four + 4));
      Lanes.set(lane + 2L * Lanes.BYTES, Lanes.get(four + 8));
      Lanes.set(lane + 3L * Lanes.BYTES, Lanes.get(four + 12));
    }
  }

  /**
   * {@link #dotQ8} for each row of a dense matrix, with an x that is {@linkplain #interleave
   * interleaved}. Masking every fourth byte is cheaper than spreading neighbouring bytes over the
   * lanes.
   */
  static void dotRowsQ8(long from, int rows, long x, int n, long out) {
    long block = from;
    for (int r = 0; r < rows; r++) {
      FloatVector sum = Lanes.zero();
      for (int i = 0; i < n; i += BLOCK, block += Q8_BYTES) {
        for (int j = 0; j < BLOCK; j += 4 * L) {
          long levels = block + 2 + j;
          long xs = x + 4L * i + 4L * j;
          FloatVector part = bottomBytes(levels).mul(load(xs));
          part = topBytes(levels - 2).fma(load(xs + Lanes.BYTES), part);
          part = topBytes(levels - 1).fma(load(xs + 2L * Lanes.BYTES), part);
          part = topBytes(levels).fma(load(xs + 3L * Lanes.BYTES), part);
          sum = part.fma(scale(block), sum);
        }
      }
      Lanes.set(out + 4L * r, Lanes.sum(sum) * 0x1p-24f);
    }
  }

  static float dotQ4(long from, long x, int n) {
    FloatVector sum = Lanes.zero();
    long block = from;
    for (long at = x, end = x + 4L * n; at < end; at += 4 * BLOCK, block += Q4_BYTES) {
      FloatVector part = Lanes.zero();
      for (int j = 0; j < HALF; j += L) {
        IntVector both = levelPairs(block + 2 + j);
        part = lowLevels(both).fma(load(at + 4L * j), part);
        part = highLevels(both).fma(load(at + 4L * (HALF + j)), part);
      }
      sum = part.fma(scale(block), sum);
    }
    return Lanes.sum(sum);
  }

  static void storeQ8(long from, long to, int n) {
    long block = to;
    for (long at = from, end = from + 4L * n; at < end; at += 4 * BLOCK, block += Q8_BYTES) {
      IntVector largest = IntVector.zero(INTS);
      for (int j = 0; j < BLOCK; j += L) {
        largest = load(at + 4L * j).reinterpretAsInts().and(~SIGN).max(largest);
      }
      float d = Float.intBitsToFloat(largest.reduceLanes(MAX)) / 127;
      RawMemory.ALL.set(ValueLayout.JAVA_SHORT_UNALIGNED, block, Float.floatToFloat16(d));
      FloatVector inverse = all(WeightQuantizer.inverse(d));
      for (int j = 0; j < BLOCK; j += L) {
        FloatVector scaled = load(at + 4L * j).mul(inverse);
        FloatVector away =
            scaled.reinterpretAsInts().and(SIGN).or(ALMOST_HALF).reinterpretAsFloats();
        storeBytes(toInt(scaled.add(away)), block + 2 + j);
      }
    }
  }

  static void storeQ4(long from, long to, int n) {
    long block = to;
    for (long at = from, end = from + 4L * n; at < end; at += 4 * BLOCK, block += Q4_BYTES) {
      float d = extreme(at) / -8;
      RawMemory.ALL.set(ValueLayout.JAVA_SHORT_UNALIGNED, block, Float.floatToFloat16(d));
      FloatVector inverse = all(WeightQuantizer.inverse(d));
      for (int j = 0; j < HALF; j += L) {
        IntVector low = toInt(load(at + 4L * j).mul(inverse).add(8.5f)).min(15);
        IntVector high = toInt(load(at + 4L * (HALF + j)).mul(inverse).add(8.5f)).min(15);
        storeBytes(low.or(high.lanewise(LSHL, 4)), block + 2 + j);
      }
    }
  }

  /** The first of a block's weights that has the largest magnitude. */
  private static float extreme(long block) {
    // Floats of one sign are ordered as their bits are.
    IntVector positives = IntVector.zero(INTS);
    IntVector negatives = IntVector.zero(INTS);
    for (int j = 0; j < BLOCK; j += L) {
      IntVector bits = load(block + 4L * j).reinterpretAsInts();
      positives = bits.max(positives);
      negatives = bits.lanewise(XOR, SIGN).max(negatives);
    }
    int positive = positives.reduceLanes(MAX);
    int negative = negatives.reduceLanes(MAX);
    if (positive != negative || positive == 0) {
      return Float.intBitsToFloat(Math.max(positive, negative) | ((positive - negative) & SIGN));
    }
    long at = block;
    while ((Lanes.getInt(at) & ~SIGN) != positive) {
      at += 4;
    }
    return Lanes.get(at);
  }

  /**
   * Multiplies two rows x with four dense rows of n floats, and leaves 2 × 4 vectors for {@link
   * #sumLanes}.
   *
   * @param apart bytes from the first x to the second
   */
  static void dotPair(long weights, int n, long x, long apart, long sums) {
    long row = 4L * n;
    FloatVector s00 = Lanes.zero();
    FloatVector s01 = Lanes.zero();
    FloatVector s02 = Lanes.zero();
    FloatVector s03 = Lanes.zero();
    FloatVector s10 = Lanes.zero();
    FloatVector s11 = Lanes.zero();
    FloatVector s12 = Lanes.zero();
    FloatVector s13 = Lanes.zero();
    // The JIT would unroll a loop that it can count, and run out of registers: that halves the
    // speed.
    for (long w = weights, at = x; w != weights + row; w += Lanes.BYTES, at += Lanes.BYTES) {
      FloatVector x0 = load(at);
      FloatVector x1 = load(at + apart);
      FloatVector w0 = load(w);
      s00 = x0.fma(w0, s00);
      s10 = x1.fma(w0, s10);
      FloatVector w1 = load(w + row);
      s01 = x0.fma(w1, s01);
      s11 = x1.fma(w1, s11);
      FloatVector w2 = load(w + 2 * row);
      s02 = x0.fma(w2, s02);
      s12 = x1.fma(w2, s12);
      FloatVector w3 = load(w + 3 * row);
      s03 = x0.fma(w3, s03);
      s13 = x1.fma(w3, s13);
    }
    store(s00, sums);
    store(s01, sums + Lanes.BYTES);
    store(s02, sums + 2L * Lanes.BYTES);
    store(s03, sums + 3L * Lanes.BYTES);
    store(s10, sums + 4L * Lanes.BYTES);
    store(s11, sums + 5L * Lanes.BYTES);
    store(s12, sums + 6L * Lanes.BYTES);
    store(s13, sums + 7L * Lanes.BYTES);
  }

  /** Writes the first rows and columns of the product that {@link #dotPair} has left. */
  static void sumLanes(long sums, int rows, int columns, long out, int ld) {
    for (int i = 0; i < rows; i++) {
      for (int j = 0; j < columns; j++) {
        Lanes.set(out + 4L * i * ld + 4L * j, Lanes.sum(load(sums + (4L * i + j) * Lanes.BYTES)));
      }
    }
  }
}
