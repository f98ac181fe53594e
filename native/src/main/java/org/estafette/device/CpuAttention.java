package org.estafette.device;

import org.estafette.kernel.Gemm;
import org.estafette.kernel.OuterKernels;
import org.estafette.kernel.RowKernels;

/**
 * Causal attention on the CPU, one head of one sequence at a time, so that its matrices stay in the
 * cache. Queries are processed in blocks, each multiplied only with the keys that it sees: up to
 * its end, and with a window from where that begins. This avoids most of the products that the mask
 * would discard.
 */
final class CpuAttention {
  /** Queries per block. */
  static final int BLOCK = 64;

  private static final OuterKernels FLAT = OuterKernels.best();

  private final Gemm gemm;
  private final RowKernels rows;

  CpuAttention(Gemm gemm, RowKernels rows) {
    this.gemm = gemm;
    this.rows = rows;
  }

  /** Elements saved for the gradient: the probabilities of every head, tokens × tokens each. */
  static long kept(AttentionShape s) {
    return (long) s.sequences() * s.heads() * s.tokens() * s.tokens();
  }

  /** Elements of working space: the gradient of one block's probabilities. */
  static long scratch(AttentionShape s) {
    return (long) Math.min(BLOCK, s.tokens()) * s.tokens();
  }

  /** First key that a block of queries sees, rounded down to a cache line. */
  private static int firstKey(int from, AttentionShape s) {
    return s.isWindowed() ? Math.max(0, from - s.window() + 1) & -16 : 0;
  }

  void forward(long out, long kept, long qkv, AttentionShape s) {
    int t = s.tokens();
    long row = 4L * s.inputWidth();
    for (int b = 0; b < s.sequences(); b++) {
      for (int h = 0; h < s.heads(); h++) {
        long queries = qkv + b * t * row + 4L * h * s.headWidth();
        long keys = qkv + b * t * row + 4L * (s.width() + h / s.group() * s.headWidth());
        long o = out + 4L * ((long) b * t * s.width() + (long) h * s.headWidth());
        long p = kept + 4L * ((long) (b * s.heads() + h) * t * t);
        head(o, p, queries, keys, keys + 4L * s.keyWidth(), s);
      }
    }
  }

  private void head(long out, long p, long q, long k, long v, AttentionShape s) {
    int t = s.tokens();
    int width = s.width();
    int headWidth = s.headWidth();
    int ld = s.inputWidth();
    float scale = (float) (1 / Math.sqrt(headWidth));
    for (int from = 0; from < t; from += BLOCK) {
      int size = Math.min(BLOCK, t - from);
      int first = firstKey(from, s);
      int keys = from + size - first;
      long block = p + 4L * ((long) from * t + first);
      long queries = q + 4L * from * ld;
      long seen = 4L * first * ld;
      gemm.sgemm(false, true, size, keys, headWidth, 1f, queries, ld, k + seen, ld, 0f, block, t);
      if (s.isWindowed()) {
        softmax(block, size, keys, from - first, scale, s);
      } else {
        rows.causalSoftmax(block, t, size, keys, from + 1, scale);
      }
      long to = out + 4L * from * width;
      gemm.sgemm(false, false, size, headWidth, keys, 1f, block, t, v + seen, ld, 0f, to, width);
    }
  }

  /**
   * Softmax where the window hides the first columns of a row, too.
   *
   * @param own column of the first row's own token
   */
  private void softmax(long block, int size, int columns, int own, float scale, AttentionShape s) {
    for (int r = 0; r < size; r++) {
      long row = block + 4L * r * s.tokens();
      int hidden = Math.max(0, own + r - s.window() + 1);
      FLAT.fill(row, hidden, 0);
      rows.causalSoftmax(
          row + 4L * hidden, s.tokens(), 1, columns - hidden, own + r + 1 - hidden, scale);
    }
  }

  void backward(long dQkv, long dOut, long kept, long qkv, long scratch, AttentionShape s) {
    int t = s.tokens();
    long row = 4L * s.inputWidth();
    for (int b = 0; b < s.sequences(); b++) {
      for (int h = 0; h < s.heads(); h++) {
        long queries = b * t * row + 4L * h * s.headWidth();
        long keys = b * t * row + 4L * (s.width() + h / s.group() * s.headWidth());
        long o = dOut + 4L * ((long) b * t * s.width() + (long) h * s.headWidth());
        long p = kept + 4L * ((long) (b * s.heads() + h) * t * t);
        boolean first = h % s.group() == 0;
        if (first && s.isWindowed()) {
          zero(dQkv + keys, s);
        }
        headBackward(
            dQkv + queries,
            dQkv + keys,
            o,
            p,
            qkv + queries,
            qkv + keys,
            scratch,
            first && !s.isWindowed(),
            s);
      }
    }
  }

  /** Zeroes the gradients of one head's keys and values. */
  private static void zero(long dk, AttentionShape s) {
    for (int t = 0; t < s.tokens(); t++) {
      long row = dk + 4L * t * s.inputWidth();
      FLAT.fill(row, s.headWidth(), 0);
      FLAT.fill(row + 4L * s.keyWidth(), s.headWidth(), 0);
    }
  }

  /**
   * Processes the last block first: without a window it covers all keys and values, so it can
   * initialise their gradients, and the other blocks accumulate.
   *
   * @param initialise whether the gradients of keys and values are overwritten instead of
   *     accumulated
   */
  private void headBackward(
      long dq,
      long dk,
      long dOut,
      long p,
      long q,
      long k,
      long scratch,
      boolean initialise,
      AttentionShape s) {
    int t = s.tokens();
    int width = s.width();
    int headWidth = s.headWidth();
    int ld = s.inputWidth();
    long v = k + 4L * s.keyWidth();
    long dv = dk + 4L * s.keyWidth();
    float scale = (float) (1 / Math.sqrt(headWidth));
    for (int from = (t - 1) / BLOCK * BLOCK; from >= 0; from -= BLOCK) {
      int size = Math.min(BLOCK, t - from);
      int first = firstKey(from, s);
      int keys = from + size - first;
      float beta = initialise && from + size == t ? 0f : 1f;
      long block = p + 4L * ((long) from * t + first);
      long dO = dOut + 4L * from * width;
      long seen = 4L * first * ld;
      gemm.sgemm(true, false, keys, headWidth, size, 1f, block, t, dO, width, beta, dv + seen, ld);
      gemm.sgemm(false, true, size, keys, headWidth, 1f, dO, width, v + seen, ld, 0f, scratch, t);
      // Where the window hides a key, its probability is 0, and so is the gradient.
      rows.causalSoftmaxBackward(scratch, block, t, size, keys, from + 1 - first, scale);
      long queries = 4L * from * ld;
      gemm.sgemm(
          false, false, size, headWidth, keys, 1f, scratch, t, k + seen, ld, 0f, dq + queries, ld);
      gemm.sgemm(
          true, false, keys, headWidth, size, 1f, scratch, t, q + queries, ld, beta, dk + seen, ld);
    }
  }
}
