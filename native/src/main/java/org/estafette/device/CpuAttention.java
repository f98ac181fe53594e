package org.estafette.device;

import org.estafette.kernel.AttentionKernels;
import org.estafette.kernel.Gemm;
import org.estafette.kernel.KernelCall;
import org.estafette.kernel.OuterKernels;
import org.estafette.kernel.Piece;

/**
 * Causal attention on the CPU. Queries are processed in blocks, each multiplied only with the keys
 * that it sees: up to its end, and with a window from where that begins. A block's probabilities
 * stay in the cache. Only those of short sequences are kept for the gradient: for others they would
 * take memory in proportion to the square of the length, and the gradient computes them again.
 *
 * <p>A thread takes one key head of one sequence at a time, with all the query heads that share it.
 * If there are few of these, the blocks are dealt out to several parts. Each part then sums its own
 * gradient of keys and values, and these are added in order.
 */
record CpuAttention(Gemm gemm, AttentionKernels kernels) {
  private static final int BLOCK = AttentionKernels.BLOCK;

  /** The longest sequences whose probabilities are kept. */
  private static final int KEPT_TOKENS = 128;

  /** Enough pieces for 16 cores. */
  private static final int WANTED_PIECES = 24;

  /** The fewest queries, of all its heads, that pay for a part's own gradient. */
  private static final int PART_QUERIES = 128;

  private static final OuterKernels FLAT = OuterKernels.best();

  private static final ThreadLocal<PackedExamples> WHOLE =
      ThreadLocal.withInitial(() -> new PackedExamples(0));

  static long kept(AttentionShape s) {
    return s.tokens() > KEPT_TOKENS ? 0 : (long) s.sequences() * s.heads() * keptOfHead(s);
  }

  private static long keptOfHead(AttentionShape s) {
    return (long) Math.ceilDiv(s.tokens(), BLOCK) * BLOCK * s.tokens();
  }

  /** The address of a block's probabilities among those that are kept. */
  private static long keptBlock(long kept, int sequence, int head, int from, AttentionShape s) {
    return kept
        + 4 * (((long) sequence * s.heads() + head) * keptOfHead(s) + (long) from * s.tokens());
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

  /**
   * Computes the attention.
   *
   * @param kept the address for the probabilities, or 0 if they are not kept
   */
  void forward(long out, long kept, long qkv, PackedExamples all) {
    over(all).with(out).with(kept).with(qkv).run(this, CpuAttention::forward);
  }

  private void forward(Piece p) {
    PackedExamples all = p.object(PackedExamples.class);
    int parts = p.integer();
    long out = p.address();
    long kept = p.address();
    long qkv = p.address();
    long scores = p.scratch((long) BLOCK * all.longest());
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
          long block = kept == 0 ? scores : keptBlock(kept, sequence, h, from, s);
          probabilities(block, in + head, k, from, s);
          weighValues(out + 4 * row * s.width() + head, block, k + 4L * s.keyWidth(), from, s);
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

  /** The query after the last of a block, and so the key after the last that it sees. */
  private static int end(int from, AttentionShape s) {
    return Math.min(from + BLOCK, s.tokens());
  }

  private static float scale(AttentionShape s) {
    return (float) (1 / Math.sqrt(s.headWidth()));
  }

  /**
   * The probabilities of the block that begins with query {@code from}. Here and below, addresses
   * in the inputs, the results and their gradients are those of one head's token 0.
   */
  private void probabilities(long p, long q, long k, int from, AttentionShape s) {
    int first = firstKey(from, s);
    int keys = end(from, s) - first;
    int size = end(from, s) - from;
    int ld = s.inputWidth();
    long queries = q + 4L * from * ld;
    long seen = k + 4L * first * ld;
    gemm.sgemm(false, true, keys, size, s.headWidth(), 1f, seen, ld, queries, ld, 0f, p, BLOCK);
    kernels.softmax(p, keys, from - first, s.window(), scale(s));
  }

  private void weighValues(long out, long p, long v, int from, AttentionShape s) {
    int first = firstKey(from, s);
    int keys = end(from, s) - first;
    int size = end(from, s) - from;
    int ld = s.inputWidth();
    long seen = v + 4L * first * ld;
    long to = out + 4L * from * s.width();
    gemm.sgemm(true, false, size, s.headWidth(), keys, 1f, p, BLOCK, seen, ld, 0f, to, s.width());
  }

  /** Gradient of {@link #forward}, which was given the same {@code kept}. */
  void backward(long dQkv, long dOut, long kept, long qkv, long scratch, PackedExamples all) {
    over(all)
        .with(dQkv)
        .with(dOut)
        .with(kept)
        .with(qkv)
        .with(scratch)
        .run(this, CpuAttention::backward);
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
          .run(FLAT, CpuAttention::addParts);
    }
  }

  private void backward(Piece p) {
    PackedExamples all = p.object(PackedExamples.class);
    int parts = p.integer();
    long dQkv = p.address();
    long dOut = p.address();
    long kept = p.address();
    long qkv = p.address();
    long scratch = p.address();
    long scores = p.scratch(2L * BLOCK * all.longest());
    long dp = scores + 4L * BLOCK * all.longest();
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
      int last = lastBlock(s, unused) - part * BLOCK;
      // The first block that is done overwrites the gradients of the keys that it sees.
      zeroKeys(dk, ld, 0, last < unused ? 0 : firstKey(last, s), s);
      zeroKeys(dk, ld, last < unused ? 0 : end(last, s), s.tokens(), s);
      if (part == 0) {
        zero(dIn + s.group() * keyColumn, ld, unused, s.group() * s.headWidth());
      }
      float beta = 0;
      for (int from = last; from >= unused; from -= parts * BLOCK) {
        for (int h = keyHead * s.group(); h < (keyHead + 1) * s.group(); h++) {
          long head = 4L * h * s.headWidth();
          long d = dOut + 4 * row * s.width() + head;
          long block = kept == 0 ? scores : keptBlock(kept, sequence, h, from, s);
          if (kept == 0) {
            probabilities(block, in + head, k, from, s);
          }
          blockBackward(dIn + head, dk, ld, beta, d, in + head, k, block, dp, from, s);
          beta = 1;
        }
      }
    }
  }

  private static void zeroKeys(long dk, int ld, int from, int to, AttentionShape s) {
    long first = dk + 4L * from * ld;
    zero(first, ld, to - from, s.headWidth());
    zero(first + 4L * s.keyWidth(), ld, to - from, s.headWidth());
  }

  private static void zero(long x, int ld, int rows, int columns) {
    for (int r = 0; r < rows; r++) {
      FLAT.fill(x + 4L * r * ld, columns, 0);
    }
  }

  /**
   * dq = …, dk = beta·dk + …, and likewise for the values, which follow the keys.
   *
   * @param dkLd elements from one row of dk to the next
   * @param dp working space for the gradient of the probabilities p
   */
  private void blockBackward(
      long dq,
      long dk,
      int dkLd,
      float beta,
      long dOut,
      long q,
      long k,
      long p,
      long dp,
      int from,
      AttentionShape s) {
    int first = firstKey(from, s);
    int keys = end(from, s) - first;
    int size = end(from, s) - from;
    int d = s.headWidth();
    int ld = s.inputWidth();
    int width = s.width();
    long queries = 4L * from * ld;
    long dO = dOut + 4L * from * width;
    long seen = k + 4L * first * ld;
    long dSeen = dk + 4L * first * dkLd;
    long values = 4L * s.keyWidth();
    gemm.sgemm(false, false, keys, d, size, 1f, p, BLOCK, dO, width, beta, dSeen + values, dkLd);
    gemm.sgemm(false, true, keys, size, d, 1f, seen + values, ld, dO, width, 0f, dp, BLOCK);
    // Where a key is hidden, its probability is 0, and so is the gradient.
    kernels.softmaxBackward(dp, p, keys, scale(s));
    gemm.sgemm(true, false, size, d, keys, 1f, dp, BLOCK, seen, ld, 0f, dq + queries, ld);
    gemm.sgemm(false, false, keys, d, size, 1f, dp, BLOCK, q + queries, ld, beta, dSeen, dkLd);
  }

  private static void addParts(OuterKernels flat, Piece p) {
    long sums = p.address();
    int ld = p.integer();
    long first = p.address();
    int parts = p.integer();
    long apart = p.longValue();
    for (int part = 0; part < parts; part++) {
      for (int r = 0; r < p.size(); r++) {
        long to = sums + 4L * r * ld;
        flat.axpy(to, first + part * apart + 4L * r * p.width(), p.width(), 1);
      }
    }
  }
}
