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

  /** One element per row and head. The working space of the gradient is as large. */
  static long kept(AttentionShape s) {
    return (long) s.rows() * s.heads();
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

  private static final String[] FORWARD_F = names("attention_f");
  private static final String[] FORWARD_B = names("attention_b");
  private static final String[] KEYS_F = names("attention_keys_f");
  private static final String[] KEYS_B = names("attention_keys_b");
  private static final String[] QUERIES_F = names("attention_queries_f");
  private static final String[] QUERIES_B = names("attention_queries_b");

  private static String[] names(String stem) {
    return new String[] {stem + 32, stem + 64, stem + 96, stem + 128, stem + 256};
  }

  void forward(DeviceVector out, DeviceVector kept, DeviceVector qkv, AttentionShape s) {
    check(s);
    long n = (long) s.rows() * s.width();
    boolean useBfloat16 = useBfloat16(s, out, qkv);
    long x = gpu.input(useBfloat16, "qkv", qkv, inputs(s));
    long to = gpu.output(useBfloat16, "out", out, n);
    long lse = gpu.floatOutput("kept", kept, kept(s));
    int w = kernelWidth(s.headWidth());
    ThreadStream stream = gpu.threadStream().with(to, lse, x);
    int tile = useBfloat16 ? HALF_TILE : floatTile(s);
    int shared =
        useBfloat16
            ? shared(w, tile, w <= 64 ? 64 : 32)
            : 4 * (3 * tile * (w + 1) + tile * (tile + 1));
    launch(stream, useBfloat16, useBfloat16 ? FORWARD_B : FORWARD_F, s, s.heads(), tile, shared);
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
    long delta = gpu.floatOutput("scratch", scratch, kept(s));
    long to = gpu.output(useBfloat16, "dQkv", dQkv, inputs(s));
    int blocks = (int) Math.clamp((kept(s) + 7) / 8, 1, 16L * gpu.multiprocessors);
    gpu.threadStream()
        .with(delta, d, o)
        .and(s.rows(), s.tokens(), s.heads())
        .and(s.headWidth())
        .run(useBfloat16 ? "attention_dots_b" : "attention_dots_f", blocks, 1, 1, 256, 0);
    backward(useBfloat16, true, to, d, lse, delta, x, s);
    backward(useBfloat16, false, to, d, lse, delta, x, s);
    gpu.wroteFloat(scratch, kept(s));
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
    int heads = keys ? s.keyHeads() : s.heads();
    ThreadStream stream = gpu.threadStream().with(to, d, lse, delta).and(x);
    if (useBfloat16) {
      int tile = keys && w > 64 ? HALF_TILE / 2 : HALF_TILE;
      int step = keys ? (w <= 64 ? 16 : 32) : w <= 96 ? 32 : 16;
      // The keys' kernel also loads two statistics per query.
      int statistics = keys ? 2 * 2 * Float.BYTES * step : 0;
      int shared = shared(w, 2 * tile, step) + statistics;
      launch(stream, true, keys ? KEYS_B : QUERIES_B, s, heads, tile, shared);
    } else {
      int tile = floatTile(s);
      int shared = 4 * (4 * tile * (w + 1) + (keys ? 2 : 1) * tile * (tile + 1));
      launch(stream, false, keys ? KEYS_F : QUERIES_F, s, heads, tile, shared);
    }
  }

  /** Appends the shape, with which the parameters of all tiled kernels end, and launches one. */
  private static void launch(
      ThreadStream stream,
      boolean useBfloat16,
      String[] names,
      AttentionShape s,
      int heads,
      int tile,
      int shared) {
    stream.and(s.tokens(), s.heads());
    if (!useBfloat16) {
      stream.and(s.headWidth());
    }
    stream.and(scale(s)).and(s.keyHeads(), s.window());
    String kernel = names[Math.min(kernelWidth(s.headWidth()) / 32, names.length) - 1];
    int threads = useBfloat16 ? HALF_THREADS : FLOAT_THREADS_PER_ROW * tile;
    stream.run(kernel, Math.ceilDiv(s.tokens(), tile), heads, s.sequences(), threads, shared);
  }
}
