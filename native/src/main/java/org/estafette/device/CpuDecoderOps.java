package org.estafette.device;

import static org.estafette.device.OperandChecks.headSpan;
import static org.estafette.device.OperandChecks.need;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.estafette.kernel.ComputeThreads;
import org.estafette.kernel.DecoderKernels;
import org.estafette.kernel.KernelCall;
import org.estafette.kernel.OuterKernels;
import org.estafette.kernel.Piece;
import org.estafette.kernel.RowKernels;

/** Operations of decoders on the CPU. */
final class CpuDecoderOps implements DecoderOps {
  /** Keys that stay in the first cache until all heads have scored them. */
  private static final int KEYS_AT_ONCE = 16;

  private static final MemorySegment ALL = MemorySegment.NULL.reinterpret(Long.MAX_VALUE);

  /** Every piece of {@link #lookupBackward} reads all tokens, so there must not be too many. */
  private static final int MAX_TABLE_PIECES = 32;

  private final RowKernels rows;
  private final DecoderKernels kernels;

  CpuDecoderOps(RowKernels rows, DecoderKernels kernels) {
    this.rows = rows;
    this.kernels = kernels;
  }

  @Override
  public void lookup(
      DeviceVector out, DeviceVector tokens, DeviceVector table, int rows, int width) {
    KernelCall.overRows(rows, width)
        .split(need("out", out, (long) rows * width))
        .split(need("tokens", tokens, rows), 1)
        .with(table.address())
        .run(this, (ops, p) -> lookup(p));
  }

  private static void lookup(Piece p) {
    long out = p.address();
    long tokens = p.address();
    long table = p.address();
    long bytes = 4L * p.width();
    for (int r = 0; r < p.size(); r++) {
      int token = ALL.get(ValueLayout.JAVA_INT_UNALIGNED, tokens + 4L * r);
      MemorySegment.copy(ALL, table + token * bytes, ALL, out + r * bytes, bytes);
    }
  }

  @Override
  public void lookupBackward(
      DeviceVector dTable, DeviceVector tokens, DeviceVector dOut, int rows, int width) {
    int pieces = Math.clamp((long) rows * width / KernelCall.GRAIN, 1, MAX_TABLE_PIECES);
    KernelCall.over(pieces, width, 1)
        .with(dTable.address())
        .with(need("tokens", tokens, rows))
        .with(need("dOut", dOut, (long) rows * width))
        .with(rows)
        .with(pieces)
        .run(this.rows, CpuDecoderOps::addToOwnRows);
  }

  /** A token may occur several times, so each piece adds to its own rows of the table, in order. */
  private static void addToOwnRows(RowKernels kernels, Piece p) {
    long table = p.address();
    long indices = p.address();
    long x = p.address();
    int rows = p.integer();
    int pieces = p.integer();
    long bytes = 4L * p.width();
    for (int r = 0; r < rows; r++) {
      int index = ALL.get(ValueLayout.JAVA_INT_UNALIGNED, indices + 4L * r);
      if (index % pieces == p.from()) {
        long row = table + index * bytes;
        kernels.add(row, row, x + r * bytes, p.width());
      }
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
    KernelCall.overRows(rows, width)
        .split(need("out", out, (long) rows * width))
        .split(need("rstd", rstd, rows), 1)
        .split(need("in", in, (long) rows * width))
        .with(need("gamma", gamma, width))
        .withFloat(epsilon)
        .run(
            kernels,
            (k, p) ->
                k.rmsNorm(
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.size(),
                    p.width(),
                    p.floatValue()));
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
    KernelCall.overRows(rows, width)
        .split(need("out", out, n))
        .split(need("sum", sum, n))
        .split(need("rstd", rstd, rows), 1)
        .split(need("in", in, n))
        .split(need("branch", branch, n))
        .with(need("gamma", gamma, width))
        .withFloat(epsilon)
        .run(
            kernels,
            (k, p) ->
                k.residualRmsNorm(
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.size(),
                    p.width(),
                    p.floatValue()));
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
    KernelCall.overSummedRows(rows, width)
        .split(need("dIn", dIn, n))
        .summed(need("dGamma", dGamma, width), width)
        .split(need("dOut", dOut, n))
        .split(need("in", in, n))
        .split(need("rstd", rstd, rows), 1)
        .with(need("gamma", gamma, width))
        .with(accumulate)
        .run(
            kernels,
            (k, p) ->
                k.rmsNormBackward(
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.size(),
                    p.width(),
                    p.flag()));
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
    KernelCall.overRows(rows, heads * headWidth)
        .split(need("x", x, headSpan(rows, rowWidth, heads, headWidth)), rowWidth)
        .split(need("kept", kept, (long) rows * heads * headWidth))
        .split(need("rstd", rstd, (long) rows * heads), heads)
        .with(need("gamma", gamma, headWidth))
        .with(rowWidth)
        .with(heads)
        .withFloat(epsilon)
        .run(kernels, CpuDecoderOps::headNorm);
  }

  private static void headNorm(DecoderKernels kernels, Piece p) {
    long x = p.address();
    long kept = p.address();
    long rstd = p.address();
    long gamma = p.address();
    int rowWidth = p.integer();
    int heads = p.integer();
    float epsilon = p.floatValue();
    long bytes = 4L * p.width();
    for (int r = 0; r < p.size(); r++) {
      long row = x + 4L * r * rowWidth;
      MemorySegment.copy(ALL, row, ALL, kept + r * bytes, bytes);
      kernels.rmsNorm(row, rstd + 4L * r * heads, row, gamma, heads, p.width() / heads, epsilon);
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
    KernelCall.overSummedRows(rows, heads * headWidth)
        .split(need("d", d, headSpan(rows, rowWidth, heads, headWidth)), rowWidth)
        .split(need("kept", kept, (long) rows * heads * headWidth))
        .split(need("rstd", rstd, (long) rows * heads), heads)
        .with(need("gamma", gamma, headWidth))
        .summed(need("dGamma", dGamma, headWidth), headWidth)
        .with(rowWidth)
        .with(heads)
        .run(kernels, CpuDecoderOps::headNormBackward);
  }

  private static void headNormBackward(DecoderKernels kernels, Piece p) {
    long d = p.address();
    long kept = p.address();
    long rstd = p.address();
    long gamma = p.address();
    long dGamma = p.address();
    int rowWidth = p.integer();
    int heads = p.integer();
    for (int r = 0; r < p.size(); r++) {
      long row = d + 4L * r * rowWidth;
      long in = kept + 4L * r * p.width();
      kernels.rmsNormBackward(
          row, dGamma, row, in, rstd + 4L * r * heads, gamma, heads, p.width() / heads, false);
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
    KernelCall.overRows(rows, heads * headWidth)
        .split(need("x", x, headSpan(rows, rowWidth, heads, headWidth)), rowWidth)
        .with(need("angles", angles, (long) Math.min(rows, period) * headWidth))
        .with(period)
        .with(rowWidth)
        .with(heads)
        .with(headWidth)
        .with(back)
        .run(kernels, CpuDecoderOps::rotate);
  }

  private static void rotate(DecoderKernels kernels, Piece p) {
    long x = p.address();
    long angles = p.address();
    int period = p.integer();
    int rowWidth = p.integer();
    int heads = p.integer();
    int headWidth = p.integer();
    boolean back = p.flag();
    for (int r = 0; r < p.size(); r++) {
      long position = angles + 4L * headWidth * ((p.from() + r) % period);
      kernels.rotate(x + 4L * r * rowWidth, position, heads, headWidth, back);
    }
  }

  @Override
  public void swiGlu(DeviceVector out, DeviceVector x, int rows, int width) {
    overGates(rows, width)
        .split(need("out", out, (long) rows * width))
        .split(need("x", x, 2L * rows * width), 2L * width)
        .run(kernels, (k, p) -> k.swiGlu(p.address(), p.address(), p.size(), p.width()));
  }

  @Override
  public void geGlu(DeviceVector out, DeviceVector x, int rows, int width) {
    overGates(rows, width)
        .split(need("out", out, (long) rows * width))
        .split(need("x", x, 2L * rows * width), 2L * width)
        .run(kernels, (k, p) -> k.geGlu(p.address(), p.address(), p.size(), p.width()));
  }

  @Override
  public void swiGluBackward(DeviceVector x, DeviceVector dOut, int rows, int width) {
    overGates(rows, width)
        .split(need("x", x, 2L * rows * width), 2L * width)
        .split(need("dOut", dOut, (long) rows * width))
        .run(kernels, (k, p) -> k.swiGluBackward(p.address(), p.address(), p.size(), p.width()));
  }

  private static KernelCall overGates(int rows, int width) {
    return KernelCall.over(rows, width, KernelCall.grain(2L * width));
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
    int first = Math.max(0, tokens - s.window());
    int seen = tokens - first;
    long skipped = 4L * first * width;
    long scores = need("scratch", scratch, (long) s.heads() * tokens);
    // By keys, so that each is read once and in the order of memory.
    KernelCall.over(seen, 1, KernelCall.grain(2L * s.width()))
        .split(scores)
        .split(need("keys", keys, (long) tokens * width) + skipped, width)
        .with(need("queries", queries, s.width()))
        .with(seen)
        .withObject(s)
        .run(rows, CpuDecoderOps::scoreKeys);
    KernelCall.over(s.heads(), s.headWidth(), KernelCall.grain(2L * seen * s.headWidth()))
        .split(need("out", out, s.width()))
        .with(need("values", values, (long) tokens * width) + skipped)
        .split(scores, seen)
        .with(seen)
        .withObject(s)
        .run(rows, CpuDecoderOps::weighValues);
  }

  /** Scores have a row for each head. */
  private static void scoreKeys(RowKernels rows, Piece p) {
    long scores = p.address();
    long keys = p.address();
    long queries = p.address();
    int seen = p.integer();
    AttentionShape s = p.object(AttentionShape.class);
    int d = s.headWidth();
    for (int j = 0; j < p.size(); j += KEYS_AT_ONCE) {
      int count = Math.min(KEYS_AT_ONCE, p.size() - j);
      for (int h = 0; h < s.heads(); h++) {
        long key = keys + 4L * j * s.keyWidth() + 4L * (h / s.group()) * d;
        long to = scores + 4L * h * seen + 4L * j;
        rows.multiplyRow(to, queries + 4L * h * d, key, s.keyWidth(), d, count, true);
      }
    }
  }

  private static void weighValues(RowKernels rows, Piece p) {
    long out = p.address();
    long values = p.address();
    long first = p.address();
    int seen = p.integer();
    AttentionShape s = p.object(AttentionShape.class);
    int d = s.headWidth();
    float scale = (float) (1 / Math.sqrt(d));
    for (int h = 0; h < p.size(); h++) {
      long scores = first + 4L * h * seen;
      long keyHead = 4L * ((p.from() + h) / s.group()) * d;
      rows.causalSoftmax(scores, seen, 1, seen, seen, scale);
      rows.multiplyRow(out + 4L * h * d, scores, values + keyHead, s.keyWidth(), seen, d, false);
    }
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
    int count = lengths.length;
    long seen = 0;
    for (int r = 0; r < count; r++) {
      need("places", places, (long) starts[r] + lengths[r]);
      seen += lengths[r];
    }
    // Whole rows read memory in order, but a few would leave threads idle. The results are the
    // same.
    int shares = count >= 4 * ComputeThreads.limit() ? 1 : s.keyHeads();
    long items = (long) count * shares;
    KernelCall.over(
            items,
            s.heads() / shares,
            KernelCall.grain(1 + 2 * seen * s.width() / Math.max(1, items)))
        .with(need("out", out, (long) count * s.width()))
        .with(need("qkv", qkv, (long) count * s.inputWidth()))
        .with(keys.address())
        .with(values.address())
        .with(places.address())
        .withObject(starts)
        .withObject(lengths)
        .withObject(s)
        .run(this, CpuDecoderOps::attendHeads);
  }

  /** An item is as many heads of one row as the piece is wide. */
  private void attendHeads(Piece p) {
    long out = p.address();
    long qkv = p.address();
    long keys = p.address();
    long values = p.address();
    long places = p.address();
    int[] starts = p.object(int[].class);
    int[] lengths = p.object(int[].class);
    AttentionShape s = p.object(AttentionShape.class);
    int d = s.headWidth();
    int heads = p.width();
    for (long item = p.from(); item < p.from() + p.size(); item++) {
      int r = (int) (item * heads / s.heads());
      int seen = Math.min(lengths[r], s.window());
      if (seen == 0) {
        continue;
      }
      long head = 4 * (item * heads % s.heads()) * d;
      long keyHead = head / s.group();
      long own = places + 4L * (starts[r] + lengths[r] - seen);
      long scores = p.scratch((long) heads * seen);
      long queries = qkv + 4L * r * s.inputWidth() + head;
      for (int j = 0; j < seen; j += KEYS_AT_ONCE) {
        int count = Math.min(KEYS_AT_ONCE, seen - j);
        for (int h = 0; h < heads; h++) {
          long key = keys + keyHead + 4L * (h / s.group()) * d;
          long to = scores + 4L * h * seen + 4L * j;
          kernels.scoreKeys(to, queries + 4L * h * d, key, s.keyWidth(), own + 4L * j, count, d);
        }
      }
      rows.causalSoftmax(scores, seen, heads, seen, seen, (float) (1 / Math.sqrt(d)));
      long result = out + 4L * r * s.width() + head;
      OuterKernels.best().fill(result, (long) heads * d, 0);
      for (int j = 0; j < seen; j += KEYS_AT_ONCE) {
        int count = Math.min(KEYS_AT_ONCE, seen - j);
        for (int h = 0; h < heads; h++) {
          long value = values + keyHead + 4L * (h / s.group()) * d;
          long weights = scores + 4L * h * seen + 4L * j;
          kernels.addValues(
              result + 4L * h * d, weights, value, s.keyWidth(), own + 4L * j, count, d);
        }
      }
    }
  }
}
