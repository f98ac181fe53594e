package org.estafette.kernel;

import static jdk.incubator.vector.VectorOperators.GE;
import static jdk.incubator.vector.VectorOperators.LT;

import jdk.incubator.vector.FloatVector;

/**
 * {@link AttentionKernels} with the Vector API. The loops are small static methods, as in {@link
 * RowKernelsVector}.
 */
final class AttentionKernelsVector implements AttentionKernels {
  private static final long ROW = 4L * BLOCK;
  private static final float LOWEST = Float.NEGATIVE_INFINITY;
  private static final FloatVector LANE = Lanes.zero().addIndex(1);

  @Override
  public void softmax(long x, int keys, int own, int window, float scale) {
    for (int c = 0; c < BLOCK; c += Lanes.L) {
      long columns = x + 4L * c;
      int last = own + c;
      int seen = Math.min(keys, last + Lanes.L);
      hideLater(columns, seen, last);
      if (window < seen) {
        hideEarlier(columns, seen, last - window);
      }
      softmaxColumns(columns, seen, scale);
      zero(columns, seen, keys);
    }
  }

  /** Lane i sees no row after {@code last} + i. */
  private static void hideLater(long x, int keys, int last) {
    for (int j = last + 1; j < keys; j++) {
      long at = x + j * ROW;
      Lanes.store(Lanes.load(at).blend(LOWEST, LANE.compare(LT, (float) (j - last))), at);
    }
  }

  /** Lane i sees no row up to {@code before} + i. */
  private static void hideEarlier(long x, int keys, int before) {
    for (int j = 0; j < Math.min(keys, before + Lanes.L); j++) {
      long at = x + j * ROW;
      Lanes.store(Lanes.load(at).blend(LOWEST, LANE.compare(GE, (float) (j - before))), at);
    }
  }

  private static void softmaxColumns(long x, int keys, float scale) {
    // Two maxima, because each comparison waits for the one before.
    FloatVector even = Lanes.all(LOWEST);
    FloatVector odd = Lanes.larger(even, Lanes.load(x + (keys - 1) * ROW));
    for (int j = 0; j < keys - 1; j += 2) {
      even = Lanes.larger(even, Lanes.load(x + j * ROW));
      odd = Lanes.larger(odd, Lanes.load(x + j * ROW + ROW));
    }
    FloatVector max = Lanes.larger(even, odd);
    FloatVector factor = Lanes.all(scale);
    FloatVector sum = Lanes.zero();
    for (int j = 0; j < keys; j++) {
      FloatVector e = Lanes.expOfNegative(Lanes.load(x + j * ROW).sub(max).mul(factor));
      Lanes.store(e, x + j * ROW);
      sum = sum.add(e);
    }
    FloatVector inverse = Lanes.all(1f).div(sum);
    for (int j = 0; j < keys; j++) {
      Lanes.store(Lanes.load(x + j * ROW).mul(inverse), x + j * ROW);
    }
  }

  private static void zero(long x, int from, int to) {
    for (int j = from; j < to; j++) {
      Lanes.store(Lanes.zero(), x + j * ROW);
    }
  }

  @Override
  public void softmaxBackward(long d, long p, int keys, float scale) {
    for (int c = 0; c < BLOCK; c += 2 * Lanes.L) {
      softmaxBackwardColumns(d + 4L * c, p + 4L * c, keys, scale);
    }
  }

  private static void softmaxBackwardColumns(long d, long p, int keys, float scale) {
    FloatVector first = Lanes.zero();
    FloatVector second = Lanes.zero();
    for (int j = 0; j < keys; j++) {
      long at = j * ROW;
      first = Lanes.load(p + at).fma(Lanes.load(d + at), first);
      at += Lanes.BYTES;
      second = Lanes.load(p + at).fma(Lanes.load(d + at), second);
    }
    FloatVector factor = Lanes.all(scale);
    for (int j = 0; j < keys; j++) {
      long at = j * ROW;
      Lanes.store(Lanes.load(d + at).sub(first).mul(Lanes.load(p + at).mul(factor)), d + at);
      at += Lanes.BYTES;
      Lanes.store(Lanes.load(d + at).sub(second).mul(Lanes.load(p + at).mul(factor)), d + at);
    }
  }
}
