package org.estafette.kernel;

import static jdk.incubator.vector.VectorOperators.ASHR;
import static jdk.incubator.vector.VectorOperators.GT;
import static jdk.incubator.vector.VectorOperators.LSHL;
import static jdk.incubator.vector.VectorOperators.LSHR;
import static jdk.incubator.vector.VectorOperators.LT;
import static jdk.incubator.vector.VectorOperators.MAX;
import static jdk.incubator.vector.VectorOperators.UMIN;
import static jdk.incubator.vector.VectorOperators.XOR;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.IntVector;
import jdk.incubator.vector.VectorMask;
import jdk.incubator.vector.VectorShuffle;
import jdk.incubator.vector.VectorSpecies;

/**
 * Loads, stores and mathematical functions for float32 vectors at absolute addresses.
 *
 * <p>Every helper that takes or returns a vector must be in this class, because conf/jvm.options
 * forces the JIT to inline its methods. A call that is not inlined would allocate an object per
 * vector.
 */
public final class Lanes {
  /** The whole address space as one constant segment, so that accesses do not allocate. */
  static final MemorySegment ALL = MemorySegment.NULL.reinterpret(Long.MAX_VALUE);

  static final VectorSpecies<Float> F = FloatVector.SPECIES_PREFERRED;

  /** Floats in one vector. */
  public static final int L = F.length();

  /** Bytes of one vector. */
  static final int BYTES = L * Float.BYTES;

  /** Whether partial vectors go through a {@link TailBuffer}: vectors of 128 bits may be NEON's. */
  private static final boolean BUFFERED = L == 4;

  private static final FloatVector LANE = FloatVector.zero(F).addIndex(1);

  private static final ByteOrder ORDER = ByteOrder.nativeOrder();
  private static final ValueLayout.OfFloat FLOAT = ValueLayout.JAVA_FLOAT_UNALIGNED;
  private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED;

  private static final VectorShuffle<Float> SWAP_8 = swap(8);
  private static final VectorShuffle<Float> SWAP_4 = swap(4);
  private static final VectorShuffle<Float> SWAP_2 = swap(2);
  private static final VectorShuffle<Float> SWAP_1 = swap(1);

  private static final float LOG2E = 1.44269504088896341f;
  private static final float LN2_HIGH = 0.693145751953125f;
  private static final float LN2_LOW = 1.42860682030941723212e-6f;

  /** 1.5·2²³: adding it rounds to an integer, which is then in the low bits of the mantissa. */
  private static final float ROUND = 12582912f;

  /** √(2/π), for the tanh approximation of GELU. */
  private static final float ROOT = 0.7978845608028654f;

  private static final float CUBE = 0.044715f;

  private static final float EXP_MAX = 88.3f;
  // Smaller exponentials are negligible, since every sum of exponentials here contains a 1.
  // Flushing them to 0 avoids subnormal results, even after multiplication with small gradients:
  // subnormals make matrix products many times slower.
  private static final float EXP_MIN = -40f;
  private static final int BITS_OF_40 = Float.floatToRawIntBits(40f);
  private static final int BITS_OF_MINUS_40 = Float.floatToRawIntBits(-40f);

  private Lanes() {}

  /** Swaps each lane with the one {@code distance} away. */
  private static VectorShuffle<Float> swap(int distance) {
    return VectorShuffle.fromOp(F, i -> (i ^ distance) & (L - 1));
  }

  public static float get(long address) {
    return ALL.get(FLOAT, address);
  }

  public static void set(long address, float value) {
    ALL.set(FLOAT, address, value);
  }

  static int getInt(long address) {
    return ALL.get(INT, address);
  }

  public static FloatVector load(long address) {
    return FloatVector.fromMemorySegment(F, ALL, address, ORDER);
  }

  /** The mask must be one of {@link #first}; the other lanes are 0. */
  public static FloatVector load(long address, VectorMask<Float> mask) {
    if (BUFFERED) {
      int count = mask.trueCount();
      return load(count == L ? address : TailBuffer.padded(address, count));
    }
    return FloatVector.fromMemorySegment(F, ALL, address, ORDER, mask);
  }

  public static void store(FloatVector v, long address) {
    v.intoMemorySegment(ALL, address, ORDER);
  }

  /** The mask must be one of {@link #first}. */
  public static void store(FloatVector v, long address, VectorMask<Float> mask) {
    if (BUFFERED) {
      int count = mask.trueCount();
      long whole = count == L ? address : TailBuffer.address();
      store(v, whole);
      if (count < L) {
        TailBuffer.copy(whole, address, count);
      }
      return;
    }
    v.intoMemorySegment(ALL, address, ORDER, mask);
  }

  static FloatVector all(float value) {
    return FloatVector.broadcast(F, value);
  }

  public static FloatVector zero() {
    return FloatVector.zero(F);
  }

  /** {@link Bfloat16#bits} of each lane. */
  static IntVector bfloat16(FloatVector v) {
    IntVector bits = v.reinterpretAsInts();
    IntVector rounded = bits.add(0x7fff).add(bits.lanewise(LSHR, 16).and(1)).and(0xffff0000);
    return rounded.blend(Bfloat16.NAN, bits.and(0x7fffffff).compare(GT, 0x7f800000));
  }

  /** A mask of the first {@code count} lanes, where {@code count} is at most {@link #L}. */
  public static VectorMask<Float> first(int count) {
    return BUFFERED ? LANE.compare(LT, (float) count) : F.indexInRange(0, count);
  }

  /** {@code n} rounded down to a multiple of {@link #L}. */
  public static int bound(int n) {
    return n & -L;
  }

  /**
   * eˣ with a relative error below 3e-7. Returns 0 for x < −40 (see {@code EXP_MIN}) and e^88.3 for
   * x > 88.3.
   */
  static FloatVector exp(FloatVector x) {
    // Vector min and max need six instructions to order −0 and NaN as Java does; this takes two.
    FloatVector y = power(x.blend(EXP_MAX, x.compare(GT, EXP_MAX)));
    return y.blend(0f, x.compare(LT, EXP_MIN));
  }

  /** As {@link #exp}, for x ≤ 0. */
  static FloatVector expOfNegative(FloatVector x) {
    return power(x).blend(0f, x.compare(LT, EXP_MIN));
  }

  /**
   * eˣ by x = n·ln 2 + r and a polynomial of degree 6 in r (Cephes' expf), for −87 ≤ x ≤ 88.3. NaN
   * stays NaN; the result is undefined outside this range.
   */
  private static FloatVector power(FloatVector x) {
    FloatVector shifted = x.fma(all(LOG2E), all(ROUND));
    FloatVector n = shifted.sub(ROUND);
    FloatVector r = n.fma(all(-LN2_HIGH), x);
    r = n.fma(all(-LN2_LOW), r);
    FloatVector p = r.fma(all(1.9875691500e-4f), all(1.3981999507e-3f));
    p = p.fma(r, all(8.3334519073e-3f));
    p = p.fma(r, all(4.1665795894e-2f));
    p = p.fma(r, all(1.6666665459e-1f));
    p = p.fma(r, all(5.0000001201e-1f));
    p = p.fma(r.mul(r), r).add(1f);
    IntVector exponent = shifted.reinterpretAsInts().lanewise(LSHL, 23);
    return p.reinterpretAsInts().add(exponent).reinterpretAsFloats();
  }

  /**
   * Clamps x to [−40, 40] by comparing bit patterns, which is faster than comparing floats. As
   * signed integers, all negative floats are below 40; as unsigned integers, all positive floats
   * are below −40. NaN becomes −40 or 40.
   */
  private static FloatVector within40(FloatVector x) {
    IntVector bits = x.reinterpretAsInts();
    return bits.min(BITS_OF_40).lanewise(UMIN, BITS_OF_MINUS_40).reinterpretAsFloats();
  }

  /** Lane-wise maximum; NaN in {@code v} is ignored. */
  static FloatVector larger(FloatVector max, FloatVector v) {
    return max.blend(v, v.compare(GT, max));
  }

  /** The largest lane; no lane may be NaN. */
  static float max(FloatVector v) {
    // Flipping the lower 31 bits of negative floats makes their bit patterns compare like integers.
    IntVector bits = v.reinterpretAsInts();
    IntVector order = bits.lanewise(XOR, bits.lanewise(ASHR, 31).lanewise(LSHR, 1));
    int max = order.reduceLanes(MAX);
    return Float.intBitsToFloat(max ^ ((max >> 31) >>> 1));
  }

  /** tanh x = 1 − 2/(e²ˣ + 1), with an absolute error below 3e-7. */
  static FloatVector tanh(FloatVector x) {
    FloatVector e = exp(x.add(x));
    return all(1f).sub(all(2f).div(e.add(1f)));
  }

  /** σ(x) = 1/(1 + e⁻ˣ), with x clamped to [−40, 40]. */
  static FloatVector sigmoid(FloatVector x) {
    return all(1f).div(power(within40(x.neg())).add(1f));
  }

  /** σ(2u) with u = √(2/π)(x + 0.044715x³): the tanh approximation of GELU is x·σ(2u). */
  static FloatVector geluGate(FloatVector x) {
    FloatVector u2 = x.mul(x).fma(all(-2 * ROOT * CUBE), all(-2 * ROOT)).mul(x);
    return all(1f).div(power(within40(u2)).add(1f));
  }

  /** GELU′(x) = s + x·s(1 − s)·2u′, where s = {@link #geluGate}(x). */
  static FloatVector geluSlope(FloatVector x, FloatVector gate) {
    FloatVector inner = x.mul(x).fma(all(6 * ROOT * CUBE), all(2 * ROOT)).mul(x);
    FloatVector bell = gate.sub(gate.mul(gate));
    return bell.fma(inner, gate);
  }

  /** to += factor·v. */
  static void addScaled(FloatVector v, float factor, long to) {
    store(v.fma(all(factor), load(to)), to);
  }

  /**
   * Sums the lanes as a balanced tree. {@code reduceLanes} does not define the order, which differs
   * between interpreted and compiled code, so results would change when the JIT compiles the
   * caller.
   */
  static float sum(FloatVector v) {
    FloatVector s = v;
    if (L >= 16) {
      s = s.add(s.rearrange(SWAP_8));
    }
    if (L >= 8) {
      s = s.add(s.rearrange(SWAP_4));
    }
    if (L >= 4) {
      s = s.add(s.rearrange(SWAP_2));
    }
    return s.add(s.rearrange(SWAP_1)).lane(0);
  }
}
