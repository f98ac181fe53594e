package org.estafette.kernel;

import static org.estafette.kernel.OuterKernelsVectorLoops.FLOATS;
import static org.estafette.kernel.OuterKernelsVectorLoops.WIDTH;
import static org.estafette.kernel.OuterKernelsVectorLoops.load;
import static org.estafette.kernel.OuterKernelsVectorLoops.store;

import java.lang.foreign.ValueLayout;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.IntVector;
import jdk.incubator.vector.VectorMask;
import jdk.incubator.vector.VectorOperators;

/** Vector loops for full blocks of {@link BinQuantizer}, bit-identical to its scalar loops. */
final class BinQuantizerVector {
  private static final int BLOCK = BinQuantizer.BLOCK;

  /** 2ⁱ in lane i. */
  private static final IntVector LANE_BITS =
      IntVector.broadcast(WeightLanes.INTS, 1)
          .lanewise(VectorOperators.LSHL, IntVector.zero(WeightLanes.INTS).addIndex(1));

  private BinQuantizerVector() {}

  /** Adds the elements at or above {@code limit} to sixteen sums; returns their count. */
  static int above(long x, float limit, float[] sums) {
    int count = 0;
    for (int half = 0; half < BinQuantizer.SUMS; half += WIDTH) {
      FloatVector sum = FloatVector.zero(FLOATS);
      for (int i = half; i < BLOCK; i += BinQuantizer.SUMS) {
        FloatVector v = load(x + 4L * i);
        VectorMask<Float> above = v.compare(VectorOperators.GE, limit);
        sum = FloatVector.zero(FLOATS).blend(v, above).add(sum);
        count += above.trueCount();
      }
      sum.intoArray(sums, half);
    }
    return count;
  }

  static void encode(long error, long x, float middle, float[] means, long upper) {
    FloatVector low = FloatVector.broadcast(FLOATS, means[0]);
    FloatVector high = FloatVector.broadcast(FLOATS, means[1]);
    for (int i = 0; i < BLOCK; i += WIDTH) {
      FloatVector v = load((error == 0 ? x : error) + 4L * i);
      VectorMask<Float> above = v.compare(VectorOperators.GE, middle);
      FloatVector sent = low.blend(high, above);
      if (error != 0) {
        store(v.sub(sent), error + 4L * i);
      }
      store(sent, x + 4L * i);
      put(above.toLong(), upper, i);
    }
  }

  static void encode(
      long error, long x, float middle, float low, float high, float[] means, long upper) {
    FloatVector lowest = FloatVector.broadcast(FLOATS, means[0]);
    FloatVector lower = FloatVector.broadcast(FLOATS, means[1]);
    FloatVector higher = FloatVector.broadcast(FLOATS, means[2]);
    FloatVector highest = FloatVector.broadcast(FLOATS, means[3]);
    FloatVector lowSplit = FloatVector.broadcast(FLOATS, low);
    for (int i = 0; i < BLOCK; i += WIDTH) {
      FloatVector v = load((error == 0 ? x : error) + 4L * i);
      VectorMask<Float> above = v.compare(VectorOperators.GE, middle);
      VectorMask<Float> again = v.compare(VectorOperators.GE, lowSplit.blend(high, above));
      FloatVector sent = lowest.blend(lower, again).blend(higher.blend(highest, again), above);
      if (error != 0) {
        store(v.sub(sent), error + 4L * i);
      }
      store(sent, x + 4L * i);
      put(above.toLong(), upper, i);
      put(again.toLong(), upper, BLOCK + i);
    }
  }

  /** Stores a mask from that bit on. Masks of four lanes must come in ascending order. */
  private static void put(long mask, long bits, int bit) {
    long to = bits + bit / 8;
    if (WIDTH == 16) {
      RawMemory.ALL.set(ValueLayout.JAVA_SHORT_UNALIGNED, to, (short) mask);
    } else if (WIDTH == 4 && bit % 8 != 0) {
      RawMemory.ALL.set(ValueLayout.JAVA_BYTE, to, (byte) (mask(to) | mask << 4));
    } else {
      RawMemory.ALL.set(ValueLayout.JAVA_BYTE, to, (byte) mask);
    }
  }

  private static long mask(long from) {
    return WIDTH == 16
        ? RawMemory.ALL.get(ValueLayout.JAVA_SHORT_UNALIGNED, from) & 0xffffL
        : RawMemory.ALL.get(ValueLayout.JAVA_BYTE, from) & 0xffL;
  }

  /** NEON has no instruction that makes a mask of bits. */
  private static VectorMask<Float> lanes(long bits, int bit) {
    long mask = mask(bits + bit / 8);
    return WIDTH == 4
        ? LANE_BITS.and((int) mask >> (bit % 8)).compare(VectorOperators.NE, 0).cast(FLOATS)
        : VectorMask.fromLong(FLOATS, mask);
  }

  static void decode(long block, boolean twice, long x) {
    long upper = block + Float.BYTES * (twice ? 4 : 2);
    FloatVector lowest = FloatVector.broadcast(FLOATS, BinQuantizer.level(block, 0));
    FloatVector lower = FloatVector.broadcast(FLOATS, BinQuantizer.level(block, 1));
    FloatVector higher = FloatVector.broadcast(FLOATS, BinQuantizer.level(block, twice ? 2 : 0));
    FloatVector highest = FloatVector.broadcast(FLOATS, BinQuantizer.level(block, twice ? 3 : 1));
    for (int i = 0; i < BLOCK; i += WIDTH) {
      VectorMask<Float> above = lanes(upper, i);
      FloatVector v;
      if (twice) {
        VectorMask<Float> again = lanes(upper, BLOCK + i);
        v = lowest.blend(lower, again).blend(higher.blend(highest, again), above);
      } else {
        v = lowest.blend(lower, above);
      }
      store(v, x + 4L * i);
    }
  }

  /** Adds a block of one bit per element, which is what many workers on slow links send. */
  static void add(long block, float factor, long x) {
    FloatVector low = FloatVector.broadcast(FLOATS, BinQuantizer.level(block, 0));
    FloatVector high = FloatVector.broadcast(FLOATS, BinQuantizer.level(block, 1));
    FloatVector times = FloatVector.broadcast(FLOATS, factor);
    for (int i = 0; i < BLOCK; i += WIDTH) {
      FloatVector v = low.blend(high, lanes(block + 2 * Float.BYTES, i));
      store(v.fma(times, load(x + 4L * i)), x + 4L * i);
    }
  }
}
