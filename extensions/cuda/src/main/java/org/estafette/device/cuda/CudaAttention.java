package org.estafette.device.cuda;

import org.estafette.device.AttentionShape;
import org.estafette.device.DeviceVector;
import org.estafette.notice.Texts;

/**
 * Tiled causal attention (FlashAttention): only the log-sum-exp of each row is saved for the
 * gradient, and no tokens × tokens matrix is stored. Uses bfloat16 on the tensor cores if there is
 * a kernel for the head width, otherwise float32.
 */
record CudaAttention(GpuContext gpu) {
  static final int MAX_HEAD_WIDTH = 256;

  /** Wider heads have one kernel, in float32 and with smaller tiles. */
  private static final int NARROW = 128;

  private static final int FLOAT_THREADS_PER_ROW = 8;
  private static final int HALF_THREADS = 128;

  /** Rows per block in bfloat16, 32 per warp; halved for the keys of wide heads. */
  private static final int HALF_TILE = 128;

  /** One element per row and head. */
  static long kept(AttentionShape s) {
    return (long) s.rows() * s.heads();
  }

  static long scratch(AttentionShape s) {
    return kept(s);
  }

  /** Elements of queries, keys and values. */
  private static long inputs(AttentionShape s) {
    return (long) s.rows() * s.inputWidth();
  }

  private static void check(AttentionShape s) {
    if (s.headWidth() > MAX_HEAD_WIDTH) {
      throw new IllegalArgumentException(
          "headWidth=" + s.headWidth() + " (expected at most " + MAX_HEAD_WIDTH + " on a GPU)");
    }
    if (s.heads() > 65535 || s.sequences() > 65535) {
      throw new IllegalArgumentException(
          Texts.format(
              "heads=%d, sequences=%d (expected at most 65535 of each on a GPU)",
              s.heads(), s.sequences()));
    }
  }

  /** The compiled kernel width to use for a head width. */
  private static int kernelWidth(int headWidth) {
    return headWidth > NARROW ? MAX_HEAD_WIDTH : (headWidth + 31) / 32 * 32;
  }

  /** Rows per block in float32. */
  private static int floatTile(AttentionShape s) {
    return s.headWidth() > NARROW ? 16 : 32;
  }

  private boolean useBfloat16(AttentionShape s, DeviceVector... operands) {
    if (!gpu.mixed || s.headWidth() % 32 != 0 || s.headWidth() > NARROW) {
      return false;
    }
    for (DeviceVector v : operands) {
      // Tiles are copied in units of 16 bytes.
      if ((gpu.bfloatOutput("operand", v, 0) & 15) != 0) {
        return false;
      }
    }
    return true;
  }

  private static float scale(AttentionShape s) {
    return (float) (1 / Math.sqrt(s.headWidth()));
  }

  /**
   * Bytes of shared memory in bfloat16.
   *
   * @param width head width
   * @param rows resident rows of all operands
   * @param step rows of each of the two double-buffered operands
   */
  private static int shared(int width, int rows, int step) {
    return 2 * (rows + 4 * step) * (width + 8);
  }

  private static int tiles(AttentionShape s, int tile) {
    return (s.tokens() + tile - 1) / tile;
  }

  private static final String[] FORWARD_F = names("attention_f");
  private static final String[] FORWARD_B = names("attention_b");
  private static final String[] KEYS_F = names("attention_keys_f");
  private static final String[] KEYS_B = names("attention_keys_b");
  private static final String[] QUERIES_F = names("attention_queries_f");
  private static final String[] QUERIES_B = names("attention_queries_b");

  private static String[] names(String stem) {
    return new String[] {stem + 32, stem + 64, stem + 96, stem + 128, stem + 256};
  }

  private static String kernel(String[] names, AttentionShape s) {
    return names[Math.min(kernelWidth(s.headWidth()) / 32, names.length) - 1];
  }

  void forward(DeviceVector out, DeviceVector kept, DeviceVector qkv, AttentionShape s) {
    check(s);
    long n = (long) s.rows() * s.width();
    boolean useBfloat16 = useBfloat16(s, out, qkv);
    long x = gpu.input(useBfloat16, "qkv", qkv, inputs(s));
    long to = gpu.output(useBfloat16, "out", out, n);
    long lse = gpu.floatOutput("kept", kept, kept(s));
    int w = kernelWidth(s.headWidth());
    ThreadStream stream =
        gpu.threadStream().with(to).and(lse).and(x).and(s.tokens()).and(s.heads());
    if (useBfloat16) {
      stream
          .and(scale(s))
          .and(s.keyHeads())
          .and(s.window())
          .run(
              kernel(FORWARD_B, s),
              tiles(s, HALF_TILE),
              s.heads(),
              s.sequences(),
              HALF_THREADS,
              shared(w, HALF_TILE, w <= 64 ? 64 : 32));
    } else {
      int tile = floatTile(s);
      stream
          .and(s.headWidth())
          .and(scale(s))
          .and(s.keyHeads())
          .and(s.window())
          .run(
              kernel(FORWARD_F, s),
              tiles(s, tile),
              s.heads(),
              s.sequences(),
              FLOAT_THREADS_PER_ROW * tile,
              4 * (3 * tile * (w + 1) + tile * (tile + 1)));
    }
    gpu.wrote(useBfloat16, out, n);
    gpu.wroteFloat(kept, kept(s));
  }

  void backward(
      DeviceVector dQkv,
      DeviceVector dOut,
      DeviceVector out,
      DeviceVector kept,
      DeviceVector qkv,
      DeviceVector scratch,
      AttentionShape s) {
    check(s);
    long n = (long) s.rows() * s.width();
    boolean useBfloat16 = useBfloat16(s, dQkv, dOut, out, qkv);
    long d = gpu.input(useBfloat16, "dOut", dOut, n);
    long o = gpu.input(useBfloat16, "out", out, n);
    long x = gpu.input(useBfloat16, "qkv", qkv, inputs(s));
    long lse = gpu.floatInput("kept", kept, kept(s));
    long delta = gpu.floatOutput("scratch", scratch, scratch(s));
    long to = gpu.output(useBfloat16, "dQkv", dQkv, inputs(s));
    ThreadStream stream = gpu.threadStream();
    long warps = (kept(s) + 7) / 8;
    stream
        .with(delta)
        .and(d)
        .and(o)
        .and(s.rows())
        .and(s.tokens())
        .and(s.heads())
        .and(s.headWidth())
        .run(
            useBfloat16 ? "attention_dots_b" : "attention_dots_f",
            (int) Math.clamp(warps, 1, 16L * gpu.multiprocessors),
            1,
            1,
            256,
            0);
    backward(useBfloat16, true, to, d, lse, delta, x, s);
    backward(useBfloat16, false, to, d, lse, delta, x, s);
    gpu.wroteFloat(scratch, scratch(s));
    gpu.wrote(useBfloat16, dQkv, inputs(s));
  }

  private void backward(
      boolean useBfloat16,
      boolean keys,
      long to,
      long d,
      long lse,
      long delta,
      long x,
      AttentionShape s) {
    int w = kernelWidth(s.headWidth());
    ThreadStream stream =
        gpu.threadStream()
            .with(to)
            .and(d)
            .and(lse)
            .and(delta)
            .and(x)
            .and(s.tokens())
            .and(s.heads());
    if (useBfloat16) {
      int tile = keys && w > 64 ? HALF_TILE / 2 : HALF_TILE;
      int step = keys ? (w <= 64 ? 16 : 32) : w <= 96 ? 32 : 16;
      // The keys' kernel also loads two statistics per query.
      int statistics = keys ? 2 * 2 * Float.BYTES * step : 0;
      stream
          .and(scale(s))
          .and(s.keyHeads())
          .and(s.window())
          .run(
              kernel(keys ? KEYS_B : QUERIES_B, s),
              tiles(s, tile),
              keys ? s.keyHeads() : s.heads(),
              s.sequences(),
              HALF_THREADS,
              shared(w, 2 * tile, step) + statistics);
    } else {
      int tile = floatTile(s);
      int square = tile * (tile + 1);
      stream
          .and(s.headWidth())
          .and(scale(s))
          .and(s.keyHeads())
          .and(s.window())
          .run(
              kernel(keys ? KEYS_F : QUERIES_F, s),
              tiles(s, tile),
              keys ? s.keyHeads() : s.heads(),
              s.sequences(),
              FLOAT_THREADS_PER_ROW * tile,
              4 * (4 * tile * (w + 1) + (keys ? 2 : 1) * square));
    }
  }
}
