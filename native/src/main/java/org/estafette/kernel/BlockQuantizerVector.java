package org.estafette.kernel;

import static org.estafette.kernel.OuterKernelsVectorLoops.FLOATS;
import static org.estafette.kernel.OuterKernelsVectorLoops.WIDTH;
import static org.estafette.kernel.OuterKernelsVectorLoops.load;
import static org.estafette.kernel.OuterKernelsVectorLoops.store;

import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.IntVector;
import jdk.incubator.vector.LongVector;
import jdk.incubator.vector.ShortVector;
import jdk.incubator.vector.VectorMask;
import jdk.incubator.vector.VectorOperators;
import jdk.incubator.vector.VectorSpecies;

/** Vector loops for full blocks of {@link BlockQuantizer}, bit-identical to its scalar loops. */
final class BlockQuantizerVector {
  private static final int BLOCK = BlockQuantizer.BLOCK;
  private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;
  private static final VectorSpecies<Integer> INTS = FLOATS.withLanes(int.class);
  private static final VectorSpecies<Long> LONGS = VectorSpecies.of(long.class, INTS.vectorShape());
  private static final VectorSpecies<Short> SHORTS =
      VectorSpecies.of(short.class, INTS.vectorShape());
  private static final LongVector LANE_OFFSETS =
      LongVector.zero(LONGS).addIndex(1).mul(SplitMix64.GOLDEN);

  /** Lanes 8 and up. */
  private static final VectorMask<Integer> SECOND =
      VectorMask.fromLong(INTS, WIDTH == 16 ? 0xff00 : 0);

  /** Shifts that move each lane's nibble to the top of an int. */
  private static final IntVector NIBBLE_SHIFTS =
      IntVector.fromArray(
          INTS, new int[] {28, 24, 20, 16, 12, 8, 4, 0, 28, 24, 20, 16, 12, 8, 4, 0}, 0);

  private BlockQuantizerVector() {}

  static boolean supported() {
    return WIDTH == 4 || WIDTH == 8 || WIDTH == 16;
  }

  static int largest(long x) {
    IntVector largest = IntVector.zero(INTS);
    for (int i = 0; i < BLOCK; i += WIDTH) {
      IntVector bits = IntVector.fromMemorySegment(INTS, RawMemory.ALL, x + 4L * i, ORDER);
      largest = bits.and(0x7fffffff).max(largest);
    }
    return largest.reduceLanes(VectorOperators.MAX);
  }

  /** A vector of longs has the random numbers of two vectors of floats, in their order. */
  static void round(long x, float scale, float inverse, int offset, long key, long group) {
    for (int i = 0; i < BLOCK; i += 2 * WIDTH) {
      LongVector z = LANE_OFFSETS.add(key + SplitMix64.GOLDEN * (group + i / 4 + 1));
      z = z.lanewise(VectorOperators.XOR, z.lanewise(VectorOperators.LSHR, 30));
      z = z.mul(SplitMix64.FIRST);
      z = z.lanewise(VectorOperators.XOR, z.lanewise(VectorOperators.LSHR, 27));
      z = z.mul(SplitMix64.SECOND);
      z = z.lanewise(VectorOperators.XOR, z.lanewise(VectorOperators.LSHR, 31));
      ShortVector random = (ShortVector) z.reinterpretShape(SHORTS, 0);
      for (int half = 0; half < 2; half++) {
        long at = x + 4L * (i + half * WIDTH);
        IntVector sixteen =
            (IntVector) random.convertShape(VectorOperators.ZERO_EXTEND_S2I, INTS, half);
        FloatVector up = toFloat(sixteen).mul(0x1p-16f).add(offset);
        IntVector level = toInt(load(at).mul(inverse).add(up)).sub(offset);
        store(toFloat(level).mul(scale), at);
      }
    }
  }

  private static FloatVector toFloat(IntVector v) {
    return (FloatVector) v.convertShape(VectorOperators.I2F, FLOATS, 0);
  }

  private static IntVector toInt(FloatVector v) {
    return (IntVector) v.convertShape(VectorOperators.F2I, INTS, 0);
  }

  /** Packs levels of 8 or 4 bits; false if an element is not on the grid. */
  static boolean pack(long x, float scale, float inverse, int bits, long to) {
    IntVector lost = IntVector.zero(INTS);
    for (int i = 0; i < BLOCK; i += WIDTH) {
      FloatVector v = load(x + 4L * i);
      IntVector level = toInt(v.mul(inverse));
      lost =
          toFloat(level)
              .mul(scale)
              .reinterpretAsInts()
              .lanewise(VectorOperators.XOR, v.reinterpretAsInts())
              .or(lost);
      if (bits == 8) {
        WeightLanes.storeBytes(level, to + i);
      } else {
        storeHalves(level, to + i / 2);
      }
    }
    return lost.reduceLanes(VectorOperators.OR) == 0;
  }

  /** Stores the lowest four bits of each lane. */
  private static void storeHalves(IntVector levels, long to) {
    IntVector placed =
        levels.lanewise(VectorOperators.LSHL, 28).lanewise(VectorOperators.LSHR, NIBBLE_SHIFTS);
    int both = placed.reduceLanes(VectorOperators.XOR);
    if (WIDTH == 4) {
      RawMemory.ALL.set(ValueLayout.JAVA_SHORT_UNALIGNED, to, (short) both);
      return;
    }
    int first = WIDTH == 8 ? both : placed.blend(0, SECOND).reduceLanes(VectorOperators.XOR);
    RawMemory.ALL.set(ValueLayout.JAVA_INT_UNALIGNED, to, first);
    if (WIDTH == 16) {
      RawMemory.ALL.set(ValueLayout.JAVA_INT_UNALIGNED, to + 4, both ^ first);
    }
  }

  /**
   * Rounds to the nearest multiple of the scale, packs the levels, and leaves the residual in
   * {@code error}.
   *
   * @param error the input; 0 to read it from {@code x}
   * @param x receives the rounded elements
   */
  static void nearest(
      long error, long x, float scale, float inverse, int offset, int bits, long to) {
    for (int i = 0; i < BLOCK; i += WIDTH) {
      FloatVector v = load((error == 0 ? x : error) + 4L * i);
      IntVector level = toInt(v.mul(inverse).add(offset + 0.5f)).sub(offset);
      FloatVector sent = toFloat(level).mul(scale);
      if (error != 0) {
        store(v.sub(sent), error + 4L * i);
      }
      store(sent, x + 4L * i);
      if (bits == 8) {
        WeightLanes.storeBytes(level, to + i);
      } else {
        storeHalves(level, to + i / 2);
      }
    }
  }

  /** Unpacks levels of 8 or 4 bits, back to front. */
  static void unpack(long packed, float scale, int bits, long x) {
    for (int i = BLOCK - WIDTH; i >= 0; i -= WIDTH) {
      IntVector level = bits == 8 ? WeightLanes.bytes(packed + i) : halves(packed + i / 2);
      store(toFloat(level).mul(scale), x + 4L * i);
    }
  }

  /** Loads one sign-extended nibble per lane. */
  private static IntVector halves(long packed) {
    IntVector eight = IntVector.broadcast(INTS, half(packed));
    IntVector all = WIDTH <= 8 ? eight : eight.blend(half(packed + 4), SECOND);
    return all.lanewise(VectorOperators.LSHL, NIBBLE_SHIFTS).lanewise(VectorOperators.ASHR, 28);
  }

  private static int half(long packed) {
    return WIDTH == 4
        ? RawMemory.ALL.get(ValueLayout.JAVA_SHORT_UNALIGNED, packed)
        : RawMemory.ALL.get(ValueLayout.JAVA_INT_UNALIGNED, packed);
  }
}
