package org.estafette.kernel;

import java.lang.foreign.ValueLayout;

/**
 * {@link RowKernels} on the {@link ComputeThreads}. The product of a row and the softmax stay on
 * the calling thread, because they are parts of larger pieces.
 */
public record ParallelRowKernels(RowKernels kernels) implements RowKernels {
  /** Every piece of {@link #addToRows} reads all indices, so there must not be too many. */
  private static final int MAX_TABLE_PIECES = 32;

  @Override
  public String name() {
    return kernels.name();
  }

  @Override
  public void multiplyRow(
      long out, long in, long matrix, int ld, int inputs, int outputs, boolean transposed) {
    kernels.multiplyRow(out, in, matrix, ld, inputs, outputs, transposed);
  }

  @Override
  public void causalSoftmax(long x, int ld, int rows, int columns, int firstLength, float scale) {
    kernels.causalSoftmax(x, ld, rows, columns, firstLength, scale);
  }

  @Override
  public void causalSoftmaxBackward(
      long d, long p, int ld, int rows, int columns, int firstLength, float scale) {
    kernels.causalSoftmaxBackward(d, p, ld, rows, columns, firstLength, scale);
  }

  @Override
  public void layerNorm(
      long out, long mean, long rstd, long in, long gamma, long beta, int rows, int width) {
    KernelCall.overRows(rows, width)
        .split(out)
        .split(mean, 1)
        .split(rstd, 1)
        .split(in)
        .with(gamma)
        .with(beta)
        .run(
            kernels,
            (k, p) ->
                k.layerNorm(
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.size(),
                    p.width()));
  }

  @Override
  public void residualLayerNorm(
      long out,
      long sum,
      long mean,
      long rstd,
      long in,
      long branch,
      long bias,
      long gamma,
      long beta,
      int rows,
      int width) {
    KernelCall.overRows(rows, width)
        .split(out)
        .split(sum)
        .split(mean, 1)
        .split(rstd, 1)
        .split(in)
        .split(branch)
        .with(bias)
        .with(gamma)
        .with(beta)
        .run(
            kernels,
            (k, p) ->
                k.residualLayerNorm(
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.size(),
                    p.width()));
  }

  @Override
  public void layerNormBackward(
      long dIn,
      long dGamma,
      long dBeta,
      long dOut,
      long in,
      long mean,
      long rstd,
      long gamma,
      int rows,
      int width,
      boolean accumulate) {
    KernelCall.overSummedRows(rows, width)
        .split(dIn)
        .summed(dGamma, width)
        .summed(dBeta, width)
        .split(dOut)
        .split(in)
        .split(mean, 1)
        .split(rstd, 1)
        .with(gamma)
        .with(accumulate)
        .run(
            kernels,
            (k, p) ->
                k.layerNormBackward(
                    p.address(),
                    p.address(),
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
  public void addBias(long x, long bias, int rows, int width) {
    KernelCall.overRows(rows, width)
        .split(x)
        .with(bias)
        .run(kernels, (k, p) -> k.addBias(p.address(), p.address(), p.size(), p.width()));
  }

  @Override
  public void biasGradient(long dBias, long dOut, int rows, int width) {
    KernelCall.overSummedRows(rows, width)
        .summed(dBias, width)
        .split(dOut)
        .run(kernels, (k, p) -> k.biasGradient(p.address(), p.address(), p.size(), p.width()));
  }

  @Override
  public void biasGelu(long out, long x, long bias, int rows, int width) {
    KernelCall.overRows(rows, width)
        .split(out)
        .split(x)
        .with(bias)
        .run(
            kernels,
            (k, p) -> k.biasGelu(p.address(), p.address(), p.address(), p.size(), p.width()));
  }

  @Override
  public void biasGeluBackward(long d, long dBias, long slope, int rows, int width) {
    KernelCall.overSummedRows(rows, width)
        .split(d)
        .summed(dBias, width)
        .split(slope)
        .run(
            kernels,
            (k, p) ->
                k.biasGeluBackward(p.address(), p.address(), p.address(), p.size(), p.width()));
  }

  @Override
  public void biasRelu(long x, long bias, int rows, int width) {
    KernelCall.overRows(rows, width)
        .split(x)
        .with(bias)
        .run(kernels, (k, p) -> k.biasRelu(p.address(), p.address(), p.size(), p.width()));
  }

  @Override
  public void reluBackward(long d, long out, long count) {
    KernelCall.overElements(count)
        .split(d)
        .split(out)
        .run(kernels, (k, p) -> k.reluBackward(p.address(), p.address(), p.size()));
  }

  @Override
  public void biasTanh(long x, long bias, int rows, int width) {
    KernelCall.overRows(rows, width)
        .split(x)
        .with(bias)
        .run(kernels, (k, p) -> k.biasTanh(p.address(), p.address(), p.size(), p.width()));
  }

  @Override
  public void tanhBackward(long d, long out, long count) {
    KernelCall.overElements(count)
        .split(d)
        .split(out)
        .run(kernels, (k, p) -> k.tanhBackward(p.address(), p.address(), p.size()));
  }

  @Override
  public double crossEntropy(long logits, long targets, int rows, int width) {
    return KernelCall.overRows(rows, width)
        .split(logits)
        .split(targets, 1)
        .sum(
            kernels,
            (k, p) -> p.add(k.crossEntropy(p.address(), p.address(), p.size(), p.width())));
  }

  @Override
  public double crossEntropyBackward(
      long logits, long targets, int rows, int width, float gradientScale) {
    return KernelCall.overRows(rows, width)
        .split(logits)
        .split(targets, 1)
        .withFloat(gradientScale)
        .sum(
            kernels,
            (k, p) ->
                p.add(
                    k.crossEntropyBackward(
                        p.address(), p.address(), p.size(), p.width(), p.floatValue())));
  }

  @Override
  public void embedding(
      long out, long tokens, long tokenTable, long positionTable, int rows, int period, int width) {
    KernelCall.overRows(rows, width)
        .split(out)
        .split(tokens, 1)
        .with(tokenTable)
        .with(positionTable)
        .with(period)
        .run(kernels, ParallelRowKernels::embedding);
  }

  private static void embedding(RowKernels kernels, Piece p) {
    long out = p.address();
    long tokens = p.address();
    long tokenTable = p.address();
    long positionTable = p.address();
    int period = p.integer();
    long bytes = 4L * p.width();
    for (int r = 0; r < p.size(); r++) {
      long position = positionTable + (p.from() + r) % period * bytes;
      kernels.embedding(out + r * bytes, tokens + 4L * r, tokenTable, position, 1, 1, p.width());
    }
  }

  @Override
  public void embeddingBackward(
      long dTokenTable,
      long dPositionTable,
      long tokens,
      long dOut,
      int rows,
      int period,
      int width) {
    addToRows(dTokenTable, tokens, dOut, rows, width);
    for (int r = 0; r < rows; r += period) {
      add(
          dPositionTable,
          dPositionTable,
          dOut + 4L * r * width,
          (long) Math.min(period, rows - r) * width);
    }
  }

  /**
   * table[indices[r]] += row r of x, in the order of r. An index may occur several times, so each
   * piece adds to its own rows of the table.
   */
  public void addToRows(long table, long indices, long x, int rows, int width) {
    int pieces = Math.clamp((long) rows * width / KernelCall.GRAIN, 1, MAX_TABLE_PIECES);
    KernelCall.over(pieces, width, 1)
        .with(table)
        .with(indices)
        .with(x)
        .with(rows)
        .with(pieces)
        .run(kernels, ParallelRowKernels::addToOwnRows);
  }

  private static void addToOwnRows(RowKernels kernels, Piece p) {
    long table = p.address();
    long indices = p.address();
    long x = p.address();
    int rows = p.integer();
    int pieces = p.integer();
    long bytes = 4L * p.width();
    for (int r = 0; r < rows; r++) {
      int index = RawMemory.ALL.get(ValueLayout.JAVA_INT_UNALIGNED, indices + 4L * r);
      if (index % pieces == p.from()) {
        long row = table + index * bytes;
        kernels.add(row, row, x + r * bytes, p.width());
      }
    }
  }

  @Override
  public void add(long out, long a, long b, long count) {
    KernelCall.overElements(count)
        .split(out)
        .split(a)
        .split(b)
        .run(kernels, (k, p) -> k.add(p.address(), p.address(), p.address(), p.size()));
  }

  @Override
  public void sgdStep(long x, long g, long count, float rate, float decay, float gradientScale) {
    KernelCall.overElements(count)
        .split(x)
        .split(g)
        .withFloat(rate)
        .withFloat(decay)
        .withFloat(gradientScale)
        .run(
            kernels,
            (k, p) ->
                k.sgdStep(
                    p.address(),
                    p.address(),
                    p.size(),
                    p.floatValue(),
                    p.floatValue(),
                    p.floatValue()));
  }

  @Override
  public void momentumStep(
      long x,
      long m,
      long g,
      long count,
      float rate,
      float momentum,
      boolean nesterov,
      float decay,
      float gradientScale) {
    KernelCall.overElements(count)
        .split(x)
        .split(m)
        .split(g)
        .withFloat(rate)
        .withFloat(momentum)
        .with(nesterov)
        .withFloat(decay)
        .withFloat(gradientScale)
        .run(
            kernels,
            (k, p) ->
                k.momentumStep(
                    p.address(),
                    p.address(),
                    p.address(),
                    p.size(),
                    p.floatValue(),
                    p.floatValue(),
                    p.flag(),
                    p.floatValue(),
                    p.floatValue()));
  }

  @Override
  public void adamWStep(
      long x,
      long m,
      long v,
      long g,
      long count,
      float beta1,
      float beta2,
      float epsilon,
      float decayFactor,
      float stepSize,
      float rootScale,
      float gradientScale) {
    KernelCall.overElements(count)
        .split(x)
        .split(m)
        .split(v)
        .split(g)
        .withFloat(beta1)
        .withFloat(beta2)
        .withFloat(epsilon)
        .withFloat(decayFactor)
        .withFloat(stepSize)
        .withFloat(rootScale)
        .withFloat(gradientScale)
        .run(
            kernels,
            (k, p) ->
                k.adamWStep(
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.size(),
                    p.floatValue(),
                    p.floatValue(),
                    p.floatValue(),
                    p.floatValue(),
                    p.floatValue(),
                    p.floatValue(),
                    p.floatValue()));
  }
}
