package org.estafette.device;

import org.estafette.kernel.Gemm;
import org.estafette.kernel.KernelCall;
import org.estafette.kernel.OuterKernels;
import org.estafette.kernel.Piece;
import org.estafette.kernel.RowKernels;

/**
 * Causal attention on the CPU. Queries are processed in blocks, each multiplied only with the keys
 * that it sees: up to its end, and with a window from where that begins. A block's probabilities
 * stay in the cache and are not kept. The gradient computes them again, which costs little more
 * than writing them to memory and reading them back.
 *
 * <p>A thread takes one key head of one sequence at a time, with all the query heads that share it.
 * If there are few of these, the blocks are dealt out to several parts. Each part then sums its own
 * gradient of keys and values, and these are added in order.
 */
final class CpuAttention {
  /** Queries per block. */
  private static final int BLOCK = 32;

  /** Enough pieces for 16 cores. */
  private static final int WANTED_PIECES = 24;

  /** The fewest queries, of all its heads, that pay for a part's own gradient. */
  private static final int PART_QUERIES = 128;

  private static final OuterKernels FLAT = OuterKernels.best();

  private static final ThreadLocal<PackedExamples> WHOLE =
      ThreadLocal.withInitial(() -> new PackedExamples(0));

  private final Gemm gemm;
  private final RowKernels rows;

  CpuAttention(Gemm gemm, RowKernels rows) {
    this.gemm = gemm;
    this.rows = rows;
  }

  /**
   * Elements of working space. It also suffices for fewer or shorter sequences, and for examples in
   * as many rows.
   */
  static long scratch(AttentionShape s) {
    long ofEach = mostParts(s.tokens(), s) - 1L;
    long copies = Math.min(ofEach * s.sequences(), WANTED_PIECES / s.keyHeads());
    return copies * s.tokens() * 2 * s.keyWidth();
  }

  /** Elements of working space for these examples. */
  static long scratch(PackedExamples examples) {
    AttentionShape s = examples.shape(0);
    return (parts(examples.count(), examples.longest(), s) - 1L)
        * examples.rows()
        * 2
        * s.keyWidth();
  }

  /** The sequences of a shape as examples, in an object that the calling thread uses again. */
  static PackedExamples examples(AttentionShape s) {
    PackedExamples all = WHOLE.get();
    all.set(s);
    return all;
  }

  private static int mostParts(int tokens, AttentionShape s) {
    return Math.clamp((long) tokens * s.group() / PART_QUERIES, 1, Math.ceilDiv(tokens, BLOCK));
  }

  private static int parts(int sequences, int longest, AttentionShape s) {
    return Math.min(mostParts(longest, s), Math.ceilDiv(WANTED_PIECES, sequences * s.keyHeads()));
  }

  /** Begins a call with an item for each part, sequence and key head; the longest part is first. */
  private static KernelCall over(PackedExamples all) {
    AttentionShape s = all.shape(0);
    int parts = parts(all.count(), all.longest(), s);
    // A simple kernel does an element in the time of 16 multiplications and additions.
    long work = (long) all.longest() * all.longest() * s.group() * s.headWidth() / (16L * parts);
    return KernelCall.over((long) parts * all.count() * s.keyHeads(), 1, KernelCall.grain(work))
        .withObject(all)
        .with(parts);
  }

  void forward(long out, long qkv, PackedExamples all) {
    over(all).with(out).with(qkv).run(this, CpuAttention::forward);
  }

  private void forward(Piece p) {
    PackedExamples all = p.object(PackedExamples.class);
    int parts = p.integer();
    long out = p.address();
    long qkv = p.address();
    long scores = p.scratch((long) BLOCK * stride(all.longest()));
    int keyHeads = all.shape(0).keyHeads();
    for (int item = (int) p.from(); item < p.from() + p.size(); item++) {
      int keyHead = item % keyHeads;
      int sequence = item / keyHeads % all.count();
      int part = item / keyHeads / all.count();
      AttentionShape s = all.shape(sequence);
      long row = all.firstRow(sequence);
      long in = qkv + 4 * row * s.inputWidth();
      long k = in + 4L * (s.width() + keyHead * s.headWidth());
      int unused = all.unused(sequence);
      for (int from = lastBlock(s, unused) - part * BLOCK; from >= unused; from -= parts * BLOCK) {
        for (int h = keyHead * s.group(); h < (keyHead + 1) * s.group(); h++) {
          long head = 4L * h * s.headWidth();
          block(out + 4 * row * s.width() + head, in + head, k, scores, from, s);
        }
      }
    }
  }

  /** The first query of the last block; below {@code unused} if there is none. */
  private static int lastBlock(AttentionShape s, int unused) {
    return unused + Math.floorDiv(s.tokens() - 1 - unused, BLOCK) * BLOCK;
  }

  /** First key that a block of queries sees. */
  private static int firstKey(int from, AttentionShape s) {
    return s.isWindowed() ? Math.max(0, from - s.window() + 1) : 0;
  }

  /** Keys in whole cache lines, so that the softmax needs no masked loads. */
  private static int padded(int keys) {
    return (keys + 15) & -16;
  }

  /** An odd number of cache lines from row to row, so that the rows use different cache sets. */
  private static int stride(int keys) {
    return padded(keys) | 16;
  }

  private static float scale(AttentionShape s) {
    return (float) (1 / Math.sqrt(s.headWidth()));
  }

  /** The block of one head that begins with query {@code from}. Addresses are those of token 0. */
  private void block(long out, long q, long k, long p, int from, AttentionShape s) {
    int size = Math.min(BLOCK, s.tokens() - from);
    int first = firstKey(from, s);
    int keys = from + size - first;
    int ld = s.inputWidth();
    long v = k + 4L * s.keyWidth() + 4L * first * ld;
    long to = out + 4L * from * s.width();
    probabilities(p, q, k, from, s);
    gemm.sgemm(
        false, false, size, s.headWidth(), keys, 1f, p, stride(keys), v, ld, 0f, to, s.width());
  }

  private void probabilities(long p, long q, long k, int from, AttentionShape s) {
    int size = Math.min(BLOCK, s.tokens() - from);
    int first = firstKey(from, s);
    int keys = from + size - first;
    int ld = s.inputWidth();
    int stride = stride(keys);
    long queries = q + 4L * from * ld;
    long seen = k + 4L * first * ld;
    gemm.sgemm(false, true, size, keys, s.headWidth(), 1f, queries, ld, seen, ld, 0f, p, stride);
    if (!s.isWindowed()) {
      rows.causalSoftmax(p, stride, size, padded(keys), from + 1, scale(s));
      return;
    }
    for (int r = 0; r < size; r++) {
      long row = p + 4L * r * stride;
      int visible = Math.min(from + r + 1, s.window());
      int hidden = from + r + 1 - first - visible;
      FLAT.fill(row, hidden, 0);
      rows.causalSoftmax(row + 4L * hidden, stride, 1, padded(keys) - hidden, visible, scale(s));
    }
  }

  void backward(long dQkv, long dOut, long qkv, long scratch, PackedExamples all) {
    over(all).with(dQkv).with(dOut).with(qkv).with(scratch).run(this, CpuAttention::backward);
    AttentionShape s = all.shape(0);
    int others = parts(all.count(), all.longest(), s) - 1;
    if (others > 0) {
      int width = 2 * s.keyWidth();
      KernelCall.over(all.rows(), width, KernelCall.grain((long) others * width))
          .split(dQkv + 4L * s.width(), s.inputWidth())
          .with(s.inputWidth())
          .split(scratch)
          .with(others)
          .with(4L * all.rows() * width)
          .run(rows, CpuAttention::addParts);
    }
  }

  private void backward(Piece p) {
    PackedExamples all = p.object(PackedExamples.class);
    int parts = p.integer();
    long dQkv = p.address();
    long dOut = p.address();
    long qkv = p.address();
    long scratch = p.address();
    long scores = p.scratch(2L * BLOCK * stride(all.longest()));
    int keyHeads = all.shape(0).keyHeads();
    for (int item = (int) p.from(); item < p.from() + p.size(); item++) {
      int keyHead = item % keyHeads;
      int sequence = item / keyHeads % all.count();
      int part = item / keyHeads / all.count();
      AttentionShape s = all.shape(sequence);
      long row = all.firstRow(sequence);
      long in = qkv + 4 * row * s.inputWidth();
      long dIn = dQkv + 4 * row * s.inputWidth();
      long keyColumn = 4L * keyHead * s.headWidth();
      long k = in + 4L * s.width() + keyColumn;
      // The first part sums in the result itself.
      int ld = part == 0 ? s.inputWidth() : 2 * s.keyWidth();
      long sums =
          part == 0 ? dIn + 4L * s.width() : scratch + 4 * ((part - 1L) * all.rows() + row) * ld;
      long dk = sums + keyColumn;
      int unused = all.unused(sequence);
      zero(dk, ld, s.tokens(), s.headWidth());
      zero(dk + 4L * s.keyWidth(), ld, s.tokens(), s.headWidth());
      if (part == 0) {
        zero(dIn + s.group() * keyColumn, ld, unused, s.group() * s.headWidth());
      }
      for (int from = lastBlock(s, unused) - part * BLOCK; from >= unused; from -= parts * BLOCK) {
        for (int h = keyHead * s.group(); h < (keyHead + 1) * s.group(); h++) {
          long head = 4L * h * s.headWidth();
          long d = dOut + 4 * row * s.width() + head;
          blockBackward(dIn + head, dk, ld, d, in + head, k, scores, from, s);
        }
      }
    }
  }

  private static void zero(long x, int ld, int rows, int columns) {
    for (int r = 0; r < rows; r++) {
      FLAT.fill(x + 4L * r * ld, columns, 0);
    }
  }

  /**
   * Gradient of {@link #block}: dq = …, dk += …, and likewise for the values that follow the keys.
   *
   * @param dkLd elements from one row of dk to the next
   */
  private void blockBackward(
      long dq, long dk, int dkLd, long dOut, long q, long k, long p, int from, AttentionShape s) {
    int size = Math.min(BLOCK, s.tokens() - from);
    int first = firstKey(from, s);
    int keys = from + size - first;
    int d = s.headWidth();
    int ld = s.inputWidth();
    int stride = stride(keys);
    long dp = p + 4L * BLOCK * stride;
    long queries = 4L * from * ld;
    long dO = dOut + 4L * from * s.width();
    long seen = k + 4L * first * ld;
    long dSeen = dk + 4L * first * dkLd;
    long values = 4L * s.keyWidth();
    probabilities(p, q, k, from, s);
    gemm.sgemm(true, false, keys, d, size, 1f, p, stride, dO, s.width(), 1f, dSeen + values, dkLd);
    gemm.sgemm(false, true, size, keys, d, 1f, dO, s.width(), seen + values, ld, 0f, dp, stride);
    // Where the window hides a key, its probability is 0, and so is the gradient.
    rows.causalSoftmaxBackward(dp, p, stride, size, padded(keys), from + 1 - first, scale(s));
    gemm.sgemm(false, false, size, d, keys, 1f, dp, stride, seen, ld, 0f, dq + queries, ld);
    gemm.sgemm(true, false, keys, d, size, 1f, dp, stride, q + queries, ld, 1f, dSeen, dkLd);
  }

  private static void addParts(RowKernels rows, Piece p) {
    long sums = p.address();
    int ld = p.integer();
    long first = p.address();
    int parts = p.integer();
    long apart = p.longValue();
    for (int part = 0; part < parts; part++) {
      for (int r = 0; r < p.size(); r++) {
        long to = sums + 4L * r * ld;
        rows.add(to, to, first + part * apart + 4L * r * p.width(), p.width());
      }
    }
  }
}
