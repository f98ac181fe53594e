package org.estafette.device.cuda;

import static org.estafette.device.OperandChecks.headSpan;

import org.estafette.device.AttentionShape;
import org.estafette.device.DecoderOps;
import org.estafette.device.DeviceVector;
import org.jspecify.annotations.Nullable;

/**
 * Operations of decoders. The residual stream is float32; inputs and outputs of matrix products are
 * in the compute precision.
 */
final class CudaDecoderOps implements DecoderOps {
  private static final int MAX_WARPS = 8;
  private static final int SHARED_BYTES = 48 << 10;
  private static final int ATTEND_THREADS = 256;

  private final GpuContext gpu;
  private final boolean mixed;

  CudaDecoderOps(GpuContext gpu) {
    this.gpu = gpu;
    this.mixed = gpu.mixed;
  }

  private String kernel(String stem) {
    return stem + (mixed ? "_b" : "_f");
  }

  /** Number of blocks if each warp processes one of {@code count} rows at a time. */
  private int blocks(long count, int warps, int perMultiprocessor) {
    return Math.clamp((count + warps - 1) / warps, 1, perMultiprocessor * gpu.multiprocessors);
  }

  /** Warps per block, where each needs that many bytes of shared memory. */
  private static int warps(int bytes) {
    return Math.clamp(SHARED_BYTES / bytes, 1, MAX_WARPS);
  }

  @Override
  public void lookup(
      DeviceVector out, DeviceVector tokens, DeviceVector table, int rows, int width) {
    long n = (long) rows * width;
    long which = gpu.floatInput("tokens", tokens, rows);
    long from = gpu.floatInput("table", table, table.length());
    long to = gpu.floatOutput("out", out, n);
    boolean wide = width % 4 == 0 && GpuContext.wide(from, to);
    gpu.threadStream().with(to, which, from, n).and(width).and(wide).runOver("lookup", n, wide);
    gpu.wroteFloat(out, n);
  }

  @Override
  public void lookupBackward(
      DeviceVector dTable, DeviceVector tokens, DeviceVector dOut, int rows, int width) {
    Reductions.addByToken(gpu, dTable, tokens, dOut, rows, width);
  }

  @Override
  public void rmsNorm(
      DeviceVector out,
      DeviceVector rstd,
      DeviceVector in,
      DeviceVector gamma,
      int rows,
      int width,
      float epsilon) {
    norm(out, null, rstd, in, null, gamma, rows, width, epsilon);
  }

  @Override
  public void residualRmsNorm(
      DeviceVector out,
      DeviceVector sum,
      DeviceVector rstd,
      DeviceVector in,
      DeviceVector branch,
      DeviceVector gamma,
      int rows,
      int width,
      float epsilon) {
    norm(out, sum, rstd, in, branch, gamma, rows, width, epsilon);
  }

  private void norm(
      DeviceVector out,
      @Nullable DeviceVector sum,
      DeviceVector rstd,
      DeviceVector in,
      @Nullable DeviceVector branch,
      DeviceVector gamma,
      int count,
      int width,
      float epsilon) {
    long n = (long) count * width;
    long x = gpu.floatInput("in", in, n);
    long y = branch == null ? 0 : gpu.input(mixed, "branch", branch, n);
    long g = gpu.floatInput("gamma", gamma, width);
    long to = gpu.output(mixed, "out", out, n);
    long total = sum == null ? 0 : gpu.floatOutput("sum", sum, n);
    long scale = gpu.floatOutput("rstd", rstd, count);
    boolean wide =
        width % 4 == 0 && GpuContext.wide(x, g, total, gpu.wideAddress(y), gpu.wideAddress(to));
    gpu.threadStream()
        .with(to, total, scale, x)
        .and(y)
        .and(g)
        .and(count, width)
        .and(epsilon)
        .and(wide)
        .run(kernel("rms_norm"), blocks(count, MAX_WARPS, 16), 1, 1, 32 * MAX_WARPS, 0);
    gpu.wrote(mixed, out, n);
    gpu.wroteFloat(rstd, count);
    if (sum != null) {
      gpu.wroteFloat(sum, n);
    }
  }

  @Override
  public void rmsNormBackward(
      DeviceVector dIn,
      DeviceVector dGamma,
      DeviceVector dOut,
      DeviceVector in,
      DeviceVector rstd,
      DeviceVector gamma,
      int rows,
      int width,
      boolean accumulate) {
    long n = (long) rows * width;
    long d = gpu.input(mixed, "dOut", dOut, n);
    long x = gpu.floatInput("in", in, n);
    long scale = gpu.floatInput("rstd", rstd, rows);
    long g = gpu.floatInput("gamma", gamma, width);
    long sums = gpu.floatInput("dGamma", dGamma, width);
    long to = accumulate ? gpu.floatInput("dIn", dIn, n) : gpu.floatOutput("dIn", dIn, n);
    long copy = mixed ? gpu.bfloatOutput("dIn", dIn, n) : 0;
    boolean wide = width % 4 == 0 && GpuContext.wide(x, g, to, gpu.wideAddress(d), copy << 1);
    int each = 4 * ((width + 3) / 4 * 4);
    int warps = warps(each);
    int blocks = blocks(rows, warps, 4);
    ThreadStream stream = gpu.threadStream();
    long partial = stream.scratch(4L * blocks * width);
    stream
        .with(to, copy, partial, d)
        .and(x)
        .and(scale)
        .and(g)
        .and(rows, width)
        .and(accumulate)
        .and(wide)
        .run(kernel("rms_norm_backward"), blocks, 1, 1, 32 * warps, warps * each);
    Reductions.finish(gpu, sums, 0, partial, blocks, width);
    gpu.wrote(dIn, n, mixed ? ArenaFormats.FLOAT32 | ArenaFormats.BFLOAT16 : ArenaFormats.FLOAT32);
    gpu.wroteFloat(dGamma, width);
  }

  @Override
  public void headNorm(
      DeviceVector x,
      DeviceVector kept,
      DeviceVector rstd,
      DeviceVector gamma,
      int rows,
      int rowWidth,
      int heads,
      int headWidth,
      float epsilon) {
    long span = headSpan(rows, rowWidth, heads, headWidth);
    long n = (long) rows * heads;
    long p = gpu.input(mixed, "x", x, span);
    long copy = gpu.output(mixed, "kept", kept, n * headWidth);
    long scale = gpu.floatOutput("rstd", rstd, n);
    long g = gpu.floatInput("gamma", gamma, headWidth);
    gpu.threadStream()
        .with(p, copy, scale, g)
        .and(rows, rowWidth, heads)
        .and(headWidth)
        .and(epsilon)
        .run(kernel("head_norm"), blocks(n, MAX_WARPS, 16), 1, 1, 32 * MAX_WARPS, 0);
    gpu.wrote(mixed, x, span);
    gpu.wrote(mixed, kept, n * headWidth);
    gpu.wroteFloat(rstd, n);
  }

  @Override
  public void headNormBackward(
      DeviceVector d,
      DeviceVector dGamma,
      DeviceVector kept,
      DeviceVector rstd,
      DeviceVector gamma,
      int rows,
      int rowWidth,
      int heads,
      int headWidth) {
    long span = headSpan(rows, rowWidth, heads, headWidth);
    long n = (long) rows * heads;
    long p = gpu.input(mixed, "d", d, span);
    long x = gpu.input(mixed, "kept", kept, n * headWidth);
    long scale = gpu.floatInput("rstd", rstd, n);
    long g = gpu.floatInput("gamma", gamma, headWidth);
    long sums = gpu.floatInput("dGamma", dGamma, headWidth);
    int warps = warps(4 * headWidth);
    int blocks = blocks(n, warps, 4);
    ThreadStream stream = gpu.threadStream();
    long partial = stream.scratch(4L * blocks * headWidth);
    stream
        .with(p, partial, x, scale)
        .and(g)
        .and(rows, rowWidth, heads)
        .and(headWidth)
        .run(kernel("head_norm_backward"), blocks, 1, 1, 32 * warps, 4 * warps * headWidth);
    Reductions.finish(gpu, sums, 0, partial, blocks, headWidth);
    gpu.wrote(mixed, d, span);
    gpu.wroteFloat(dGamma, headWidth);
  }

  @Override
  public void rotate(
      DeviceVector x,
      DeviceVector angles,
      int rows,
      int period,
      int rowWidth,
      int heads,
      int headWidth,
      boolean back) {
    long span = headSpan(rows, rowWidth, heads, headWidth);
    long pairs = (long) rows * heads * (headWidth / 2);
    long p = gpu.input(mixed, "x", x, span);
    long table = gpu.floatInput("angles", angles, (long) Math.min(rows, period) * headWidth);
    gpu.threadStream()
        .with(p, table, pairs)
        .and(period, rowWidth, heads)
        .and(headWidth)
        .and(back ? -1f : 1f)
        .runOver(kernel("rotate"), pairs, false);
    gpu.wrote(mixed, x, span);
  }

  @Override
  public void swiGlu(DeviceVector out, DeviceVector x, int rows, int width) {
    gated(kernel("swi_glu"), out, x, rows, width);
  }

  @Override
  public void geGlu(DeviceVector out, DeviceVector x, int rows, int width) {
    gated(kernel("ge_glu"), out, x, rows, width);
  }

  private void gated(String kernel, DeviceVector out, DeviceVector x, int rows, int width) {
    long n = (long) rows * width;
    long p = gpu.input(mixed, "x", x, 2 * n);
    long to = gpu.output(mixed, "out", out, n);
    boolean wide = width % 4 == 0 && GpuContext.wide(gpu.wideAddress(p), gpu.wideAddress(to));
    gpu.threadStream().with(to, p, n).and(width).and(wide).runOver(kernel, n, wide);
    gpu.wrote(mixed, out, n);
    gpu.wrote(mixed, x, 2 * n);
  }

  @Override
  public void swiGluBackward(DeviceVector x, DeviceVector dOut, int rows, int width) {
    long n = (long) rows * width;
    long p = gpu.input(mixed, "x", x, 2 * n);
    long d = gpu.input(mixed, "dOut", dOut, n);
    boolean wide = width % 4 == 0 && GpuContext.wide(gpu.wideAddress(p), gpu.wideAddress(d));
    gpu.threadStream()
        .with(p, d, n)
        .and(width)
        .and(wide)
        .runOver(kernel("swi_glu_backward"), n, wide);
    gpu.wrote(mixed, x, 2 * n);
  }

  @Override
  public void attendLast(
      DeviceVector out,
      DeviceVector queries,
      DeviceVector keys,
      DeviceVector values,
      DeviceVector scratch,
      int tokens,
      AttentionShape s) {
    long q = gpu.floatInput("queries", queries, s.width());
    long k = gpu.floatInput("keys", keys, (long) tokens * s.keyWidth());
    long v = gpu.floatInput("values", values, (long) tokens * s.keyWidth());
    attend(out, q, k, v, 0, scratch, tokens, s);
  }

  @Override
  public void attendPaged(
      DeviceVector out,
      DeviceVector qkv,
      DeviceVector keys,
      DeviceVector values,
      DeviceVector places,
      int[] starts,
      int[] lengths,
      DeviceVector scratch,
      AttentionShape s) {
    long q = gpu.floatInput("qkv", qkv, (long) lengths.length * s.inputWidth());
    long k = gpu.floatInput("keys", keys, keys.length());
    long v = gpu.floatInput("values", values, values.length());
    for (int r = 0; r < lengths.length; r++) {
      if (lengths[r] > 0) {
        long own = gpu.floatInput("places", places.slice(starts[r], lengths[r]), lengths[r]);
        DeviceVector row = out.slice((long) r * s.width(), s.width());
        attend(row, q + 4L * r * s.inputWidth(), k, v, own, scratch, lengths[r], s);
      }
    }
  }

  private void attend(
      DeviceVector out,
      long q,
      long k,
      long v,
      long places,
      DeviceVector scratch,
      int tokens,
      AttentionShape s) {
    long scores = gpu.floatOutput("scratch", scratch, (long) s.heads() * tokens);
    long to = gpu.floatOutput("out", out, s.width());
    gpu.threadStream()
        .with(to, q, k, v)
        .and(scores)
        .and(places)
        .and(Math.max(0, tokens - s.window()), tokens, s.group())
        .and(s.headWidth(), s.keyWidth())
        .and((float) (1 / Math.sqrt(s.headWidth())))
        .run("attend_last", s.heads(), 1, 1, ATTEND_THREADS, 0);
    gpu.wroteFloat(scratch, (long) s.heads() * tokens);
    gpu.wroteFloat(out, s.width());
  }
}
