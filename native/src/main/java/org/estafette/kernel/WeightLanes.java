package org.estafette.kernel;

import static jdk.incubator.vector.VectorOperators.ASHR;
import static jdk.incubator.vector.VectorOperators.B2I;
import static jdk.incubator.vector.VectorOperators.F2I;
import static jdk.incubator.vector.VectorOperators.GE;
import static jdk.incubator.vector.VectorOperators.I2B;
import static jdk.incubator.vector.VectorOperators.I2F;
import static jdk.incubator.vector.VectorOperators.I2S;
import static jdk.incubator.vector.VectorOperators.LSHL;
import static jdk.incubator.vector.VectorOperators.LSHR;
import static jdk.incubator.vector.VectorOperators.LT;
import static jdk.incubator.vector.VectorOperators.OR;
import static jdk.incubator.vector.VectorOperators.S2I;
import static jdk.incubator.vector.VectorOperators.XOR;
import static org.estafette.kernel.Lanes.ALL;
import static org.estafette.kernel.Lanes.F;
import static org.estafette.kernel.Lanes.L;

import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import jdk.incubator.vector.ByteVector;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.IntVector;
import jdk.incubator.vector.ShortVector;
import jdk.incubator.vector.VectorShape;
import jdk.incubator.vector.VectorSpecies;

/**
 * Loads and stores of numbers that are narrower than float32, one for each lane. As with {@link
 * Lanes}, conf/jvm.options forces the JIT to inline them.
 */
final class WeightLanes {
  static final VectorSpecies<Integer> INTS = F.withLanes(int.class);

  private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;
  private static final VectorSpecies<Short> SHORTS =
      VectorSpecies.of(short.class, VectorShape.forBitSize(Short.SIZE * L));

  /** There is no species of four bytes, so those travel in an int. */
  private static final VectorSpecies<Byte> BYTES =
      VectorSpecies.of(byte.class, VectorShape.forBitSize(Byte.SIZE * Math.max(8, L)));

  private static final IntVector BYTE_PLACES = IntVector.zero(INTS).addIndex(1).mul(8);
  private static final IntVector BYTE_TO_TOP = BYTE_PLACES.neg().add(24);

  private WeightLanes() {}

  static FloatVector bfloat16(long address) {
    return shorts(address).lanewise(LSHL, 16).reinterpretAsFloats();
  }

  static FloatVector float16(long address) {
    IntVector half = shorts(address);
    IntVector size = half.and(0x7fff);
    IntVector normal = size.lanewise(LSHL, 13).add((127 - 15) << 23);
    IntVector subnormal = toFloat(size).mul(0x1p-24f).reinterpretAsInts();
    return normal
        .blend(normal.or(0x7f800000), size.compare(GE, 0x7c00))
        .blend(subnormal, size.compare(LT, 0x400))
        .or(half.and(0x80000000))
        .reinterpretAsFloats();
  }

  static void storeBfloat16(FloatVector v, long address) {
    Lanes.bfloat16(v)
        .lanewise(LSHR, 16)
        .convertShape(I2S, SHORTS, 0)
        .intoMemorySegment(ALL, address, ORDER);
  }

  /** The scale that a block starts with, in every lane. */
  static FloatVector scale(long block) {
    return Lanes.all(Float.float16ToFloat(ALL.get(ValueLayout.JAVA_SHORT_UNALIGNED, block)));
  }

  /** Bytes with their signs. */
  static IntVector bytes(long address) {
    if (L == 4) {
      return spread(Lanes.getInt(address));
    }
    return (IntVector)
        ByteVector.fromMemorySegment(BYTES, ALL, address, ORDER).convertShape(B2I, INTS, 0);
  }

  /** The highest byte of each of the ints at that address, with its sign, times 2²⁴. */
  static FloatVector topBytes(long address) {
    return toFloat(IntVector.fromMemorySegment(INTS, ALL, address, ORDER).and(0xff000000));
  }

  /** The same for their lowest bytes. */
  static FloatVector bottomBytes(long address) {
    return toFloat(IntVector.fromMemorySegment(INTS, ALL, address, ORDER).lanewise(LSHL, 24));
  }

  /** Stores the lowest byte of each lane. */
  static void storeBytes(IntVector v, long address) {
    if (L == 4) {
      int four = v.and(0xff).lanewise(LSHL, BYTE_PLACES).reduceLanes(OR);
      ALL.set(ValueLayout.JAVA_INT_UNALIGNED, address, four);
    } else {
      v.convertShape(I2B, BYTES, 0).intoMemorySegment(ALL, address, ORDER);
    }
  }

  /** Bytes of q4_0 with both levels in two's complement, which flipping their top bits gives. */
  static IntVector levelPairs(long address) {
    if (L == 4) {
      return spread(Lanes.getInt(address) ^ 0x88888888);
    }
    ByteVector stored = ByteVector.fromMemorySegment(BYTES, ALL, address, ORDER);
    return (IntVector) stored.lanewise(XOR, (byte) 0x88).convertShape(B2I, INTS, 0);
  }

  static FloatVector lowLevels(IntVector pairs) {
    return toFloat(pairs.lanewise(LSHL, 28).lanewise(ASHR, 28));
  }

  static FloatVector highLevels(IntVector pairs) {
    return toFloat(pairs.lanewise(ASHR, 4));
  }

  static FloatVector toFloat(IntVector v) {
    return (FloatVector) v.convert(I2F, 0);
  }

  /** Rounds toward zero. */
  static IntVector toInt(FloatVector v) {
    return (IntVector) v.convert(F2I, 0);
  }

  private static IntVector spread(int fourBytes) {
    return IntVector.broadcast(INTS, fourBytes).lanewise(LSHL, BYTE_TO_TOP).lanewise(ASHR, 24);
  }

  private static IntVector shorts(long address) {
    return (IntVector)
        ShortVector.fromMemorySegment(SHORTS, ALL, address, ORDER).convertShape(S2I, INTS, 0);
  }
}
