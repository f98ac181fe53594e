package org.estafette.device;

import static org.estafette.device.OperandChecks.headSpan;
import static org.estafette.device.OperandChecks.need;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.estafette.kernel.DecoderKernels;
import org.estafette.kernel.RowKernels;

/** Operations of decoders on the CPU. */
final class CpuDecoderOps implements DecoderOps {
  private static final MemorySegment ALL = MemorySegment.NULL.reinterpret(Long.MAX_VALUE);

  private final RowKernels rows;
  private final DecoderKernels kernels;

  CpuDecoderOps(RowKernels rows, DecoderKernels kernels) {
    this.rows = rows;
    this.kernels = kernels;
  }

  private static int token(long tokens, int row) {
    return ALL.get(ValueLayout.JAVA_INT_UNALIGNED, tokens + 4L * row);
  }

  @Override
  public void lookup(
      DeviceVector out, DeviceVector tokens, DeviceVector table, int rows, int width) {
    long to = need("out", out, (long) rows * width);
    long which = need("tokens", tokens, rows);
    for (int r = 0; r < rows; r++) {
      long from = table.address() + 4L * width * token(which, r);
      MemorySegment.copy(ALL, from, ALL, to + 4L * r * width, 4L * width);
    }
  }

  @Override
  public void lookupBackward(
      DeviceVector dTable, DeviceVector tokens, DeviceVector dOut, int rows, int width) {
    long from = need("dOut", dOut, (long) rows * width);
    long which = need("tokens", tokens, rows);
    for (int r = 0; r < rows; r++) {
      long to = dTable.address() + 4L * width * token(which, r);
      this.rows.add(to, to, from + 4L * r * width, width);
    }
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
    long n = (long) rows * width;
    kernels.rmsNorm(
        need("out", out, n),
        need("rstd", rstd, rows),
        need("in", in, n),
        need("gamma", gamma, width),
        rows,
        width,
        epsilon);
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
    long n = (long) rows * width;
    kernels.residualRmsNorm(
        need("out", out, n),
        need("sum", sum, n),
        need("rstd", rstd, rows),
        need("in", in, n),
        need("branch", branch, n),
        need("gamma", gamma, width),
        rows,
        width,
        epsilon);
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
    kernels.rmsNormBackward(
        need("dIn", dIn, n),
        need("dGamma", dGamma, width),
        need("dOut", dOut, n),
        need("in", in, n),
        need("rstd", rstd, rows),
        need("gamma", gamma, width),
        rows,
        width,
        accumulate);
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
    long bytes = 4L * heads * headWidth;
    long at = need("x", x, headSpan(rows, rowWidth, heads, headWidth));
    long copy = need("kept", kept, (long) rows * heads * headWidth);
    long scale = need("rstd", rstd, (long) rows * heads);
    long factor = need("gamma", gamma, headWidth);
    for (int r = 0; r < rows; r++) {
      long row = at + 4L * r * rowWidth;
      MemorySegment.copy(ALL, row, ALL, copy + r * bytes, bytes);
      kernels.rmsNorm(row, scale + 4L * r * heads, row, factor, heads, headWidth, epsilon);
    }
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
    long at = need("d", d, headSpan(rows, rowWidth, heads, headWidth));
    long in = need("kept", kept, (long) rows * heads * headWidth);
    long scale = need("rstd", rstd, (long) rows * heads);
    long factor = need("gamma", gamma, headWidth);
    long sums = need("dGamma", dGamma, headWidth);
    for (int r = 0; r < rows; r++) {
      long row = at + 4L * r * rowWidth;
      kernels.rmsNormBackward(
          row,
          sums,
          row,
          in + 4L * r * heads * headWidth,
          scale + 4L * r * heads,
          factor,
          heads,
          headWidth,
          false);
    }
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
    long at = need("x", x, headSpan(rows, rowWidth, heads, headWidth));
    long table = need("angles", angles, (long) Math.min(rows, period) * headWidth);
    for (int r = 0; r < rows; r++) {
      long position = table + 4L * headWidth * (r % period);
      kernels.rotate(at + 4L * r * rowWidth, position, heads, headWidth, back);
    }
  }

  @Override
  public void swiGlu(DeviceVector out, DeviceVector x, int rows, int width) {
    long n = (long) rows * width;
    kernels.swiGlu(need("out", out, n), need("x", x, 2 * n), rows, width);
  }

  @Override
  public void geGlu(DeviceVector out, DeviceVector x, int rows, int width) {
    long n = (long) rows * width;
    kernels.geGlu(need("out", out, n), need("x", x, 2 * n), rows, width);
  }

  @Override
  public void swiGluBackward(DeviceVector x, DeviceVector dOut, int rows, int width) {
    long n = (long) rows * width;
    kernels.swiGluBackward(need("x", x, 2 * n), need("dOut", dOut, n), rows, width);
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
    int width = s.keyWidth();
    int d = s.headWidth();
    long to = need("out", out, s.width());
    long q = need("queries", queries, s.width());
    long k = need("keys", keys, (long) tokens * width);
    long v = need("values", values, (long) tokens * width);
    long p = need("scratch", scratch, (long) s.heads() * tokens);
    int first = Math.max(0, tokens - s.window());
    int seen = tokens - first;
    float scale = (float) (1 / Math.sqrt(d));
    for (int h = 0; h < s.heads(); h++) {
      long at = 4L * h * d;
      long row = 4L * ((long) first * width + (long) h / s.group() * d);
      rows.multiplyRow(p, q + at, k + row, width, d, seen, true);
      rows.causalSoftmax(p, seen, 1, seen, seen, scale);
      rows.multiplyRow(to + at, p, v + row, width, seen, d, false);
    }
  }
}
