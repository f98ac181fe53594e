package org.estafette.kernel;

import static org.estafette.kernel.OuterKernelsVectorLoops.FLOATS;
import static org.estafette.kernel.OuterKernelsVectorLoops.WIDTH;
import static org.estafette.kernel.OuterKernelsVectorLoops.load;
import static org.estafette.kernel.OuterKernelsVectorLoops.store;

import java.nio.ByteOrder;
import java.util.Arrays;
import jdk.incubator.vector.DoubleVector;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.VectorOperators;
import jdk.incubator.vector.VectorSpecies;

/** Weighted sums of vectors, and reductions. */
final class OuterKernelsVectorSums {
  private static final ByteOrder ORDER = ByteOrder.nativeOrder();
  private static final OuterKernelsScalar REFERENCE = new OuterKernelsScalar();

  private static final ThreadLocal<double[]> SUMS =
      ThreadLocal.withInitial(() -> new double[OuterKernels.LANES]);

  private OuterKernelsVectorSums() {}

  /** Keeps four SIMD vectors of the result in registers while iterating over the operands. */
  static void weightedSum(long into, long from, long[] xs, double[] weights, int count, int n) {
    int step = 4 * WIDTH;
    int full = n - n % step;
    for (int i = 0; i < full; i += step) {
      weightedSum4(into, from + 4L * i, xs, weights, count);
    }
    for (int i = full; i < n; i++) {
      long o = from + 4L * i;
      float sum = 0;
      for (int j = 0; j < count; j++) {
        sum = Math.fma((float) weights[j], RawMemory.get(xs[j] + o), sum);
      }
      RawMemory.set(into + o, sum);
    }
  }

  private static void weightedSum4(long into, long o, long[] xs, double[] weights, int count) {
    long bytes = 4L * WIDTH;
    FloatVector s0 = FloatVector.zero(FLOATS);
    FloatVector s1 = s0;
    FloatVector s2 = s0;
    FloatVector s3 = s0;
    for (int j = 0; j < count; j++) {
      FloatVector w = FloatVector.broadcast(FLOATS, (float) weights[j]);
      long x = xs[j] + o;
      s0 = load(x).fma(w, s0);
      s1 = load(x + bytes).fma(w, s1);
      s2 = load(x + 2 * bytes).fma(w, s2);
      s3 = load(x + 3 * bytes).fma(w, s3);
    }
    store(s0, into + o);
    store(s1, into + o + bytes);
    store(s2, into + o + 2 * bytes);
    store(s3, into + o + 3 * bytes);
  }

  /** Multiplies by 0 and adds: finite values give 0, NaN and infinities make the sum NaN. */
  static boolean isFinite(long x, int n) {
    FloatVector zero = FloatVector.zero(FLOATS);
    FloatVector s0 = zero;
    FloatVector s1 = zero;
    int step = 2 * WIDTH;
    int full = n - n % step;
    for (int i = 0; i < full; i += step) {
      long o = x + 4L * i;
      s0 = load(o).fma(zero, s0);
      s1 = load(o + 4L * WIDTH).fma(zero, s1);
    }
    return !s0.add(s1).test(VectorOperators.IS_NAN).anyTrue()
        && REFERENCE.isFinite(x + 4L * full, n - full);
  }

  static double dot(long a, long b, long length) {
    return switch (FLOATS.vectorBitSize()) {
      case 512 -> Wide.dot(a, b, length);
      case 256, 128 -> Narrow.dot(a, b, length);
      default -> REFERENCE.dot(a, b, length);
    };
  }

  /** Adds the remaining products from element {@code from}, and returns the total. */
  private static double rest(double[] sums, long a, long b, long from, long length) {
    for (long i = from; i < length; i++) {
      sums[(int) (i - from)] += (double) RawMemory.get(a + 4 * i) * RawMemory.get(b + 4 * i);
    }
    return OuterKernelsScalar.tree(sums);
  }

  /** The 32 partial sums as 4 vectors of 8. */
  private static final class Wide {
    private static final VectorSpecies<Float> F = FloatVector.SPECIES_256;
    private static final VectorSpecies<Double> D = DoubleVector.SPECIES_512;

    private static DoubleVector widen(long address) {
      return (DoubleVector)
          FloatVector.fromMemorySegment(F, RawMemory.ALL, address, ORDER)
              .convertShape(VectorOperators.F2D, D, 0);
    }

    static double dot(long a, long b, long length) {
      DoubleVector s0 = DoubleVector.zero(D);
      DoubleVector s1 = s0;
      DoubleVector s2 = s0;
      DoubleVector s3 = s0;
      long full = length - length % OuterKernels.LANES;
      for (long i = 0; i < full; i += OuterKernels.LANES) {
        long p = a + 4 * i;
        long q = b + 4 * i;
        s0 = widen(p).fma(widen(q), s0);
        s1 = widen(p + 32).fma(widen(q + 32), s1);
        s2 = widen(p + 64).fma(widen(q + 64), s2);
        s3 = widen(p + 96).fma(widen(q + 96), s3);
      }
      double[] sums = SUMS.get();
      s0.intoArray(sums, 0);
      s1.intoArray(sums, 8);
      s2.intoArray(sums, 16);
      s3.intoArray(sums, 24);
      return rest(sums, a, b, full, length);
    }
  }

  /** The 32 partial sums as 8 or 16 vectors, in memory: the JIT would not inline so many. */
  private static final class Narrow {
    private static final VectorSpecies<Double> D = FLOATS.withLanes(double.class);
    private static final VectorSpecies<Float> F =
        D.length() == 4 ? FloatVector.SPECIES_128 : FloatVector.SPECIES_64;

    static double dot(long a, long b, long length) {
      double[] sums = SUMS.get();
      Arrays.fill(sums, 0);
      long full = length - length % OuterKernels.LANES;
      for (long i = 0; i < full; i += OuterKernels.LANES) {
        addProducts(sums, a + 4 * i, b + 4 * i);
      }
      return rest(sums, a, b, full, length);
    }

    private static void addProducts(double[] sums, long a, long b) {
      for (int j = 0; j < OuterKernels.LANES; j += D.length()) {
        DoubleVector p =
            (DoubleVector)
                FloatVector.fromMemorySegment(F, RawMemory.ALL, a + 4L * j, ORDER)
                    .convertShape(VectorOperators.F2D, D, 0);
        DoubleVector q =
            (DoubleVector)
                FloatVector.fromMemorySegment(F, RawMemory.ALL, b + 4L * j, ORDER)
                    .convertShape(VectorOperators.F2D, D, 0);
        p.fma(q, DoubleVector.fromArray(D, sums, j)).intoArray(sums, j);
      }
    }
  }
}
