package org.estafette.kernel;

import static org.estafette.kernel.RawMemory.get;
import static org.estafette.kernel.RawMemory.set;

/** The scalar reference implementation of {@link AttentionKernels}. */
final class AttentionKernelsScalar implements AttentionKernels {
  private static final long ROW = 4L * BLOCK;

  /** Smaller exponentials become 0, since subnormal numbers would slow the products down. */
  private static final double EXP_MIN = -40;

  @Override
  public void softmax(long x, int keys, int own, int window, float scale) {
    for (int c = 0; c < BLOCK; c++) {
      int end = own + c + 1;
      softmaxColumn(x + 4L * c, keys, Math.max(0, end - window), Math.min(end, keys), scale);
    }
  }

  private static void softmaxColumn(long x, int keys, int first, int end, float scale) {
    float max = Float.NEGATIVE_INFINITY;
    for (int j = first; j < end; j++) {
      max = Math.max(max, get(x + j * ROW));
    }
    double sum = 0;
    for (int j = first; j < end; j++) {
      double exponent = scale * ((double) get(x + j * ROW) - max);
      double e = exponent < EXP_MIN ? 0 : Math.exp(exponent);
      set(x + j * ROW, (float) e);
      sum += e;
    }
    for (int j = 0; j < keys; j++) {
      set(x + j * ROW, j >= first && j < end ? (float) (get(x + j * ROW) / sum) : 0);
    }
  }

  @Override
  public void softmaxBackward(long d, long p, int keys, float scale) {
    for (long column = 0; column < ROW; column += 4) {
      double sum = 0;
      for (long at = column; at < keys * ROW; at += ROW) {
        sum += (double) get(p + at) * get(d + at);
      }
      for (long at = column; at < keys * ROW; at += ROW) {
        set(d + at, (float) ((get(d + at) - sum) * get(p + at) * scale));
      }
    }
  }
}
