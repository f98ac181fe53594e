package org.estafette.kernel;

import static jdk.incubator.vector.VectorOperators.GT;

import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.VectorMask;

/**
 * {@link RowKernels} with the Vector API. The loops are small static methods that the JIT compiles
 * separately (see conf/jvm.options), which keeps vectors in registers; a row stays in the L1 cache
 * between passes.
 *
 * <p>In long kernels, such as those with an exponential, the masked tail is a separate method:
 * otherwise the JIT would exceed its inlining limits, leave calls in the loop and allocate vectors.
 */
public final class RowKernelsVector implements RowKernels {

  private static final float EPSILON = (float) RowKernelsScalar.EPSILON;
  private static final float LOWEST = Float.NEGATIVE_INFINITY;

  @Override
  public String name() {
    return "vector";
  }

  /** Limited by memory bandwidth, so the matrix is read once, sequentially. */
  @Override
  public void multiplyRow(
      long out, long in, long matrix, int ld, int inputs, int outputs, boolean transposed) {
    if (transposed) {
      multiplyByRows(out, in, matrix, ld, inputs, outputs);
    } else {
      multiplyByColumns(out, in, matrix, ld, inputs, outputs);
    }
  }

  /** out[j] = Σ in[i]·matrix[j, i]. */
  private static void multiplyByRows(
      long out, long in, long matrix, int ld, int inputs, int outputs) {
    for (int j = 0; j < outputs; j++) {
      Lanes.set(out + 4L * j, dot(in, matrix + 4L * j * ld, inputs));
    }
  }

  private static float dot(long a, long b, int count) {
    int bound = Lanes.bound(count);
    FloatVector s0 = Lanes.zero();
    FloatVector s1 = Lanes.zero();
    FloatVector s2 = Lanes.zero();
    FloatVector s3 = Lanes.zero();
    int i = 0;
    for (; i <= bound - 4 * Lanes.L; i += 4 * Lanes.L) {
      long x = a + 4L * i;
      long y = b + 4L * i;
      s0 = Lanes.load(x).fma(Lanes.load(y), s0);
      s1 = Lanes.load(x + Lanes.BYTES).fma(Lanes.load(y + Lanes.BYTES), s1);
      s2 = Lanes.load(x + 2L * Lanes.BYTES).fma(Lanes.load(y + 2L * Lanes.BYTES), s2);
      s3 = Lanes.load(x + 3L * Lanes.BYTES).fma(Lanes.load(y + 3L * Lanes.BYTES), s3);
    }
    for (; i < bound; i += Lanes.L) {
      s0 = Lanes.load(a + 4L * i).fma(Lanes.load(b + 4L * i), s0);
    }
    if (bound < count) {
      VectorMask<Float> tail = Lanes.first(count - bound);
      s1 = Lanes.load(a + 4L * bound, tail).fma(Lanes.load(b + 4L * bound, tail), s1);
    }
    return Lanes.sum(s0.add(s1).add(s2.add(s3)));
  }

  /** out[j] = Σ in[i]·matrix[i, j]: four rows at a time, so that out is accessed less often. */
  private static void multiplyByColumns(
      long out, long in, long matrix, int ld, int inputs, int outputs) {
    int i = inputs % 4;
    multiplyFirstRows(out, in, matrix, ld, i, outputs);
    for (; i < inputs; i += 4) {
      addFourRows(out, in + 4L * i, matrix + 4L * i * ld, ld, outputs);
    }
  }

  private static void multiplyFirstRows(
      long out, long in, long matrix, int ld, int inputs, int outputs) {
    for (int j = 0; j < outputs; j++) {
      float sum = 0;
      for (int i = 0; i < inputs; i++) {
        sum = Math.fma(Lanes.get(in + 4L * i), Lanes.get(matrix + 4L * ((long) i * ld + j)), sum);
      }
      Lanes.set(out + 4L * j, sum);
    }
  }

  private static void addFourRows(long out, long in, long matrix, int ld, int outputs) {
    int bound = Lanes.bound(outputs);
    long row = 4L * ld;
    FloatVector x0 = Lanes.all(Lanes.get(in));
    FloatVector x1 = Lanes.all(Lanes.get(in + 4));
    FloatVector x2 = Lanes.all(Lanes.get(in + 8));
    FloatVector x3 = Lanes.all(Lanes.get(in + 12));
    for (int j = 0; j < bound; j += Lanes.L) {
      long to = out + 4L * j;
      long from = matrix + 4L * j;
      FloatVector sum = Lanes.load(from).fma(x0, Lanes.load(to));
      FloatVector other = Lanes.load(from + row).mul(x1);
      sum = Lanes.load(from + 2 * row).fma(x2, sum);
      other = Lanes.load(from + 3 * row).fma(x3, other);
      Lanes.store(sum.add(other), to);
    }
    if (bound < outputs) {
      long to = out + 4L * bound;
      long from = matrix + 4L * bound;
      VectorMask<Float> tail = Lanes.first(outputs - bound);
      FloatVector sum = Lanes.load(from, tail).fma(x0, Lanes.load(to, tail));
      FloatVector other = Lanes.load(from + row, tail).mul(x1);
      sum = Lanes.load(from + 2 * row, tail).fma(x2, sum);
      other = Lanes.load(from + 3 * row, tail).fma(x3, other);
      Lanes.store(sum.add(other), to, tail);
    }
  }

  @Override
  public void layerNorm(
      long out, long mean, long rstd, long in, long gamma, long beta, int rows, int width) {
    for (int r = 0; r < rows; r++) {
      long row = 4L * r * width;
      layerNormRow(
          out + row,
          mean + 4L * r,
          rstd + 4L * r,
          in + row,
          sum(in + row, width),
          gamma,
          beta,
          width);
    }
  }

  private static void layerNormRow(
      long out, long mean, long rstd, long in, float sum, long gamma, long beta, int width) {
    int bound = Lanes.bound(width);
    float mu = sum / width;
    FloatVector center = Lanes.all(mu);
    FloatVector squares = Lanes.zero();
    for (int i = 0; i < bound; i += Lanes.L) {
      FloatVector d = Lanes.load(in + 4L * i).sub(center);
      squares = d.fma(d, squares);
    }
    float rest = 0;
    if (bound < width) {
      rest = squaresTail(in + 4L * bound, mu, width - bound);
    }
    float variance = (Lanes.sum(squares) + rest) / width;
    float scale = (float) (1 / Math.sqrt(variance + EPSILON));
    Lanes.set(mean, mu);
    Lanes.set(rstd, scale);
    FloatVector factor = Lanes.all(scale);
    for (int i = 0; i < bound; i += Lanes.L) {
      long at = 4L * i;
      FloatVector normed = Lanes.load(in + at).sub(center).mul(factor);
      Lanes.store(normed.fma(Lanes.load(gamma + at), Lanes.load(beta + at)), out + at);
    }
    if (bound < width) {
      long at = 4L * bound;
      scaleTail(out + at, in + at, mu, scale, gamma + at, beta + at, width - bound);
    }
  }

  private static float squaresTail(long in, float mean, int count) {
    VectorMask<Float> tail = Lanes.first(count);
    FloatVector d = Lanes.load(in, tail).sub(mean);
    return Lanes.sum(Lanes.zero().blend(d.mul(d), tail));
  }

  private static void scaleTail(
      long out, long in, float mean, float scale, long gamma, long beta, int count) {
    VectorMask<Float> tail = Lanes.first(count);
    FloatVector normed = Lanes.load(in, tail).sub(mean).mul(scale);
    Lanes.store(normed.fma(Lanes.load(gamma, tail), Lanes.load(beta, tail)), out, tail);
  }

  private static float sum(long in, int width) {
    int bound = Lanes.bound(width);
    FloatVector sum = Lanes.zero();
    for (int i = 0; i < bound; i += Lanes.L) {
      sum = sum.add(Lanes.load(in + 4L * i));
    }
    if (bound < width) {
      sum = sum.add(Lanes.load(in + 4L * bound, Lanes.first(width - bound)));
    }
    return Lanes.sum(sum);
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
    for (int r = 0; r < rows; r++) {
      long row = 4L * r * width;
      float total = residual(sum + row, in + row, branch + row, bias, width);
      layerNormRow(out + row, mean + 4L * r, rstd + 4L * r, sum + row, total, gamma, beta, width);
    }
  }

  private static float residual(long out, long in, long branch, long bias, int width) {
    int bound = Lanes.bound(width);
    FloatVector sum = Lanes.zero();
    for (int i = 0; i < bound; i += Lanes.L) {
      long at = 4L * i;
      FloatVector x = Lanes.load(in + at).add(Lanes.load(branch + at).add(Lanes.load(bias + at)));
      Lanes.store(x, out + at);
      sum = sum.add(x);
    }
    if (bound < width) {
      long at = 4L * bound;
      VectorMask<Float> tail = Lanes.first(width - bound);
      FloatVector x =
          Lanes.load(in + at, tail)
              .add(Lanes.load(branch + at, tail).add(Lanes.load(bias + at, tail)));
      Lanes.store(x, out + at, tail);
      sum = sum.add(x);
    }
    return Lanes.sum(sum);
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
    for (int r = 0; r < rows; r++) {
      long row = 4L * r * width;
      layerNormBackwardRow(
          dIn + row,
          dGamma,
          dBeta,
          dOut + row,
          in + row,
          Lanes.get(mean + 4L * r),
          Lanes.get(rstd + 4L * r),
          gamma,
          width,
          accumulate);
    }
  }

  private static void layerNormBackwardRow(
      long dIn,
      long dGamma,
      long dBeta,
      long dOut,
      long in,
      float mean,
      float rstd,
      long gamma,
      int width,
      boolean accumulate) {
    int bound = Lanes.bound(width);
    long at = 4L * bound;
    long sums = normSums(dGamma, dBeta, dOut, in, mean, rstd, gamma, bound);
    float sum = first(sums);
    float product = second(sums);
    if (bound < width) {
      long rest =
          normSumsTail(
              dGamma + at, dBeta + at, dOut + at, in + at, mean, rstd, gamma + at, width - bound);
      sum += first(rest);
      product += second(rest);
    }
    float meanSum = sum / width;
    float meanProduct = product / width;
    normGradient(dIn, dOut, in, mean, rstd, gamma, meanSum, meanProduct, bound, accumulate);
    if (bound < width) {
      normGradientTail(
          dIn + at,
          dOut + at,
          in + at,
          mean,
          rstd,
          gamma + at,
          meanSum,
          meanProduct,
          width - bound,
          accumulate);
    }
  }

  /**
   * Accumulates dGamma and dBeta; returns Σ dOut·gamma and Σ dOut·gamma·normed over {@code bound}
   * elements.
   */
  private static long normSums(
      long dGamma, long dBeta, long dOut, long in, float mean, float rstd, long gamma, int bound) {
    FloatVector center = Lanes.all(mean);
    FloatVector factor = Lanes.all(rstd);
    FloatVector sums = Lanes.zero();
    FloatVector products = Lanes.zero();
    for (int i = 0; i < bound; i += Lanes.L) {
      long at = 4L * i;
      FloatVector normed = Lanes.load(in + at).sub(center).mul(factor);
      FloatVector d = Lanes.load(dOut + at);
      FloatVector dNormed = d.mul(Lanes.load(gamma + at));
      sums = sums.add(dNormed);
      products = dNormed.fma(normed, products);
      Lanes.store(d.fma(normed, Lanes.load(dGamma + at)), dGamma + at);
      Lanes.store(d.add(Lanes.load(dBeta + at)), dBeta + at);
    }
    return pair(Lanes.sum(sums), Lanes.sum(products));
  }

  /** Packs two floats into a long, so that a method can return both without allocating. */
  private static long pair(float first, float second) {
    return ((long) Float.floatToRawIntBits(first) << 32)
        | Integer.toUnsignedLong(Float.floatToRawIntBits(second));
  }

  private static float first(long pair) {
    return Float.intBitsToFloat((int) (pair >>> 32));
  }

  private static float second(long pair) {
    return Float.intBitsToFloat((int) pair);
  }

  private static long normSumsTail(
      long dGamma, long dBeta, long dOut, long in, float mean, float rstd, long gamma, int count) {
    VectorMask<Float> tail = Lanes.first(count);
    FloatVector normed = Lanes.load(in, tail).sub(mean).mul(rstd);
    FloatVector d = Lanes.load(dOut, tail);
    FloatVector dNormed = d.mul(Lanes.load(gamma, tail));
    Lanes.store(d.fma(normed, Lanes.load(dGamma, tail)), dGamma, tail);
    Lanes.store(d.add(Lanes.load(dBeta, tail)), dBeta, tail);
    return pair(Lanes.sum(dNormed), Lanes.sum(dNormed.mul(normed)));
  }

  private static void normGradient(
      long dIn,
      long dOut,
      long in,
      float mean,
      float rstd,
      long gamma,
      float meanSum,
      float meanProduct,
      int bound,
      boolean accumulate) {
    FloatVector center = Lanes.all(mean);
    FloatVector factor = Lanes.all(rstd);
    FloatVector sum = Lanes.all(meanSum);
    FloatVector product = Lanes.all(-meanProduct);
    for (int i = 0; i < bound; i += Lanes.L) {
      long at = 4L * i;
      FloatVector normed = Lanes.load(in + at).sub(center).mul(factor);
      FloatVector d = Lanes.load(dOut + at).mul(Lanes.load(gamma + at)).sub(sum);
      FloatVector dx = normed.fma(product, d).mul(factor);
      Lanes.store(accumulate ? dx.add(Lanes.load(dIn + at)) : dx, dIn + at);
    }
  }

  private static void normGradientTail(
      long dIn,
      long dOut,
      long in,
      float mean,
      float rstd,
      long gamma,
      float meanSum,
      float meanProduct,
      int count,
      boolean accumulate) {
    VectorMask<Float> tail = Lanes.first(count);
    FloatVector normed = Lanes.load(in, tail).sub(mean).mul(rstd);
    FloatVector d = Lanes.load(dOut, tail).mul(Lanes.load(gamma, tail)).sub(meanSum);
    FloatVector dx = normed.fma(Lanes.all(-meanProduct), d).mul(rstd);
    Lanes.store(accumulate ? dx.add(Lanes.load(dIn, tail)) : dx, dIn, tail);
  }

  @Override
  public void addBias(long x, long bias, int rows, int width) {
    for (int r = 0; r < rows; r++) {
      addBiasRow(x + 4L * r * width, bias, width);
    }
  }

  private static void addBiasRow(long x, long bias, int width) {
    int bound = Lanes.bound(width);
    for (int i = 0; i < bound; i += Lanes.L) {
      long at = 4L * i;
      Lanes.store(Lanes.load(x + at).add(Lanes.load(bias + at)), x + at);
    }
    if (bound < width) {
      long at = 4L * bound;
      VectorMask<Float> tail = Lanes.first(width - bound);
      Lanes.store(Lanes.load(x + at, tail).add(Lanes.load(bias + at, tail)), x + at, tail);
    }
  }

  /** dBias += column sums, four vectors of columns at a time. */
  @Override
  public void biasGradient(long dBias, long dOut, int rows, int width) {
    int i = 0;
    for (; i + 4 * Lanes.L <= width; i += 4 * Lanes.L) {
      columnSums4(dBias + 4L * i, dOut + 4L * i, rows, width);
    }
    for (; i < width; i += Lanes.L) {
      columnSums(dBias + 4L * i, dOut + 4L * i, rows, width, Math.min(Lanes.L, width - i));
    }
  }

  private static void columnSums4(long dBias, long d, int rows, int width) {
    FloatVector s0 = Lanes.load(dBias);
    FloatVector s1 = Lanes.load(dBias + Lanes.BYTES);
    FloatVector s2 = Lanes.load(dBias + 2L * Lanes.BYTES);
    FloatVector s3 = Lanes.load(dBias + 3L * Lanes.BYTES);
    for (int r = 0; r < rows; r++) {
      long at = d + 4L * r * width;
      s0 = s0.add(Lanes.load(at));
      s1 = s1.add(Lanes.load(at + Lanes.BYTES));
      s2 = s2.add(Lanes.load(at + 2L * Lanes.BYTES));
      s3 = s3.add(Lanes.load(at + 3L * Lanes.BYTES));
    }
    Lanes.store(s0, dBias);
    Lanes.store(s1, dBias + Lanes.BYTES);
    Lanes.store(s2, dBias + 2L * Lanes.BYTES);
    Lanes.store(s3, dBias + 3L * Lanes.BYTES);
  }

  private static void columnSums(long dBias, long d, int rows, int width, int count) {
    VectorMask<Float> mask = Lanes.first(count);
    FloatVector sum = Lanes.load(dBias, mask);
    for (int r = 0; r < rows; r++) {
      sum = sum.add(Lanes.load(d + 4L * r * width, mask));
    }
    Lanes.store(sum, dBias, mask);
  }

  @Override
  public void biasGelu(long out, long x, long bias, int rows, int width) {
    for (int r = 0; r < rows; r++) {
      long row = 4L * r * width;
      biasGeluRow(out + row, x + row, bias, width);
    }
  }

  /**
   * Two passes over a row, which stays in the L1 cache: a single loop would exceed the JIT's
   * inlining limits.
   */
  private static void biasGeluRow(long out, long x, long bias, int width) {
    geluGates(out, x, bias, width);
    geluOfGates(out, x, width);
  }

  /** x += bias; out = {@link Lanes#geluGate} of x. */
  private static void geluGates(long out, long x, long bias, int width) {
    int bound = Lanes.bound(width);
    for (int i = 0; i < bound; i += Lanes.L) {
      long at = 4L * i;
      FloatVector v = Lanes.load(x + at).add(Lanes.load(bias + at));
      Lanes.store(v, x + at);
      Lanes.store(Lanes.geluGate(v), out + at);
    }
    if (bound < width) {
      long at = 4L * bound;
      geluGatesTail(out + at, x + at, bias + at, width - bound);
    }
  }

  private static void geluGatesTail(long out, long x, long bias, int count) {
    VectorMask<Float> tail = Lanes.first(count);
    FloatVector v = Lanes.load(x, tail).add(Lanes.load(bias, tail));
    Lanes.store(v, x, tail);
    Lanes.store(Lanes.geluGate(v), out, tail);
  }

  /** out = x·gate, x = GELU′(x), where out contains the gates. */
  private static void geluOfGates(long out, long x, int width) {
    int bound = Lanes.bound(width);
    for (int i = 0; i < bound; i += Lanes.L) {
      long at = 4L * i;
      FloatVector v = Lanes.load(x + at);
      FloatVector gate = Lanes.load(out + at);
      Lanes.store(v.mul(gate), out + at);
      Lanes.store(Lanes.geluSlope(v, gate), x + at);
    }
    if (bound < width) {
      long at = 4L * bound;
      VectorMask<Float> tail = Lanes.first(width - bound);
      FloatVector v = Lanes.load(x + at, tail);
      FloatVector gate = Lanes.load(out + at, tail);
      Lanes.store(v.mul(gate), out + at, tail);
      Lanes.store(Lanes.geluSlope(v, gate), x + at, tail);
    }
  }

  /** d = d·slope and dBias += column sums of d, in one pass. */
  @Override
  public void biasGeluBackward(long d, long dBias, long slope, int rows, int width) {
    int i = 0;
    for (; i + 4 * Lanes.L <= width; i += 4 * Lanes.L) {
      geluColumns4(d + 4L * i, dBias + 4L * i, slope + 4L * i, rows, width);
    }
    for (; i < width; i += Lanes.L) {
      int count = Math.min(Lanes.L, width - i);
      geluColumns(d + 4L * i, dBias + 4L * i, slope + 4L * i, rows, width, count);
    }
  }

  private static void geluColumns4(long d, long dBias, long slope, int rows, int width) {
    FloatVector s0 = Lanes.load(dBias);
    FloatVector s1 = Lanes.load(dBias + Lanes.BYTES);
    FloatVector s2 = Lanes.load(dBias + 2L * Lanes.BYTES);
    FloatVector s3 = Lanes.load(dBias + 3L * Lanes.BYTES);
    for (int r = 0; r < rows; r++) {
      long at = 4L * r * width;
      FloatVector d0 = Lanes.load(d + at).mul(Lanes.load(slope + at));
      Lanes.store(d0, d + at);
      s0 = s0.add(d0);
      at += Lanes.BYTES;
      FloatVector d1 = Lanes.load(d + at).mul(Lanes.load(slope + at));
      Lanes.store(d1, d + at);
      s1 = s1.add(d1);
      at += Lanes.BYTES;
      FloatVector d2 = Lanes.load(d + at).mul(Lanes.load(slope + at));
      Lanes.store(d2, d + at);
      s2 = s2.add(d2);
      at += Lanes.BYTES;
      FloatVector d3 = Lanes.load(d + at).mul(Lanes.load(slope + at));
      Lanes.store(d3, d + at);
      s3 = s3.add(d3);
    }
    Lanes.store(s0, dBias);
    Lanes.store(s1, dBias + Lanes.BYTES);
    Lanes.store(s2, dBias + 2L * Lanes.BYTES);
    Lanes.store(s3, dBias + 3L * Lanes.BYTES);
  }

  private static void geluColumns(long d, long dBias, long slope, int rows, int width, int count) {
    VectorMask<Float> mask = Lanes.first(count);
    FloatVector sum = Lanes.load(dBias, mask);
    for (int r = 0; r < rows; r++) {
      long at = 4L * r * width;
      FloatVector v = Lanes.load(d + at, mask).mul(Lanes.load(slope + at, mask));
      Lanes.store(v, d + at, mask);
      sum = sum.add(v);
    }
    Lanes.store(sum, dBias, mask);
  }

  @Override
  public void biasRelu(long x, long bias, int rows, int width) {
    for (int r = 0; r < rows; r++) {
      biasReluRow(x + 4L * r * width, bias, width);
    }
  }

  private static void biasReluRow(long x, long bias, int width) {
    int bound = Lanes.bound(width);
    for (int i = 0; i < bound; i += Lanes.L) {
      long at = 4L * i;
      Lanes.store(Lanes.load(x + at).add(Lanes.load(bias + at)).max(0f), x + at);
    }
    if (bound < width) {
      long at = 4L * bound;
      VectorMask<Float> tail = Lanes.first(width - bound);
      Lanes.store(Lanes.load(x + at, tail).add(Lanes.load(bias + at, tail)).max(0f), x + at, tail);
    }
  }

  @Override
  public void reluBackward(long d, long out, int count) {
    int bound = Lanes.bound(count);
    for (int i = 0; i < bound; i += Lanes.L) {
      long at = 4L * i;
      VectorMask<Float> open = Lanes.load(out + at).compare(GT, 0f);
      Lanes.store(Lanes.zero().blend(Lanes.load(d + at), open), d + at);
    }
    if (bound < count) {
      long at = 4L * bound;
      VectorMask<Float> tail = Lanes.first(count - bound);
      VectorMask<Float> open = Lanes.load(out + at, tail).compare(GT, 0f);
      Lanes.store(Lanes.zero().blend(Lanes.load(d + at, tail), open), d + at, tail);
    }
  }

  @Override
  public void biasTanh(long x, long bias, int rows, int width) {
    for (int r = 0; r < rows; r++) {
      biasTanhRow(x + 4L * r * width, bias, width);
    }
  }

  private static void biasTanhRow(long x, long bias, int width) {
    int bound = Lanes.bound(width);
    for (int i = 0; i < bound; i += Lanes.L) {
      long at = 4L * i;
      Lanes.store(Lanes.tanh(Lanes.load(x + at).add(Lanes.load(bias + at))), x + at);
    }
    if (bound < width) {
      biasTanhTail(x + 4L * bound, bias + 4L * bound, width - bound);
    }
  }

  private static void biasTanhTail(long x, long bias, int count) {
    VectorMask<Float> tail = Lanes.first(count);
    Lanes.store(Lanes.tanh(Lanes.load(x, tail).add(Lanes.load(bias, tail))), x, tail);
  }

  @Override
  public void tanhBackward(long d, long out, int count) {
    int bound = Lanes.bound(count);
    for (int i = 0; i < bound; i += Lanes.L) {
      long at = 4L * i;
      FloatVector y = Lanes.load(out + at);
      Lanes.store(Lanes.load(d + at).mul(Lanes.all(1f).sub(y.mul(y))), d + at);
    }
    if (bound < count) {
      long at = 4L * bound;
      VectorMask<Float> tail = Lanes.first(count - bound);
      FloatVector y = Lanes.load(out + at, tail);
      Lanes.store(Lanes.load(d + at, tail).mul(Lanes.all(1f).sub(y.mul(y))), d + at, tail);
    }
  }

  @Override
  public void causalSoftmax(long x, int ld, int rows, int columns, int firstLength, float scale) {
    for (int r = 0; r < rows; r++) {
      int length = Math.min(columns, firstLength + r);
      softmax(x + 4L * r * ld, length, columns, scale);
    }
  }

  /** x = softmax(scale·x) over the first {@code length} columns, 0 in the others. */
  private static void softmax(long x, int length, int columns, float scale) {
    int whole = Lanes.bound(length + Lanes.L - 1);
    if (whole <= columns && length > 0) {
      // Fills the last vector with −∞, whose exponential is 0, so that no masked tail is needed.
      if (whole > length) {
        long last = x + 4L * (whole - Lanes.L);
        VectorMask<Float> tail = Lanes.first(length - whole + Lanes.L);
        Lanes.store(Lanes.all(LOWEST).blend(Lanes.load(last, tail), tail), last);
      }
      softmaxRow(x, whole, columns, scale);
    } else {
      softmaxRow(x, length, columns, scale);
    }
  }

  private static void softmaxRow(long x, int length, int columns, float scale) {
    float max = max(x, length);
    float sum = exponentials(x, x, length, max, scale);
    float factor = 1 / sum;
    int bound = Lanes.bound(length);
    for (int i = 0; i < bound; i += Lanes.L) {
      Lanes.store(Lanes.load(x + 4L * i).mul(factor), x + 4L * i);
    }
    if (bound < length) {
      VectorMask<Float> tail = Lanes.first(length - bound);
      Lanes.store(Lanes.load(x + 4L * bound, tail).mul(factor), x + 4L * bound, tail);
    }
    if (length < columns) {
      zero(x + 4L * length, columns - length);
    }
  }

  private static float max(long x, int length) {
    int bound = Lanes.bound(length);
    FloatVector max = Lanes.all(LOWEST);
    for (int i = 0; i < bound; i += Lanes.L) {
      max = Lanes.larger(max, Lanes.load(x + 4L * i));
    }
    if (bound < length) {
      VectorMask<Float> tail = Lanes.first(length - bound);
      max = max.blend(Lanes.larger(max, Lanes.load(x + 4L * bound, tail)), tail);
    }
    return Lanes.max(max);
  }

  /** out = exp(scale·(x − max)); returns its sum. */
  private static float exponentials(long out, long x, int length, float max, float scale) {
    int bound = Lanes.bound(length);
    FloatVector factor = Lanes.all(scale);
    FloatVector shift = Lanes.all(max);
    FloatVector sum = Lanes.zero();
    for (int i = 0; i < bound; i += Lanes.L) {
      // Subtracting first guarantees arguments ≤ 0 for logits of any size.
      FloatVector e = Lanes.expOfNegative(Lanes.load(x + 4L * i).sub(shift).mul(factor));
      Lanes.store(e, out + 4L * i);
      sum = sum.add(e);
    }
    float rest = 0;
    if (bound < length) {
      rest = exponentialsTail(out + 4L * bound, x + 4L * bound, length - bound, max, scale);
    }
    return Lanes.sum(sum) + rest;
  }

  private static float exponentialsTail(long out, long x, int count, float max, float scale) {
    VectorMask<Float> tail = Lanes.first(count);
    FloatVector shifted = Lanes.load(x, tail).sub(max).mul(scale);
    FloatVector e = Lanes.expOfNegative(shifted);
    Lanes.store(e, out, tail);
    return Lanes.sum(Lanes.zero().blend(e, tail));
  }

  public static void zero(long x, int count) {
    int bound = Lanes.bound(count);
    for (int i = 0; i < bound; i += Lanes.L) {
      Lanes.store(Lanes.zero(), x + 4L * i);
    }
    if (bound < count) {
      Lanes.store(Lanes.zero(), x + 4L * bound, Lanes.first(count - bound));
    }
  }

  @Override
  public double crossEntropy(long logits, long targets, int rows, int width) {
    double loss = 0;
    for (int r = 0; r < rows; r++) {
      int target = Lanes.getInt(targets + 4L * r);
      loss += crossEntropyRow(logits + 4L * r * width, target, width);
    }
    return loss;
  }

  private static double crossEntropyRow(long logits, int target, int width) {
    float max = max(logits, width);
    float sum = sumOfExponentials(logits, width, max);
    return max + Math.log(sum) - Lanes.get(logits + 4L * target);
  }

  private static float sumOfExponentials(long x, int length, float max) {
    int bound = Lanes.bound(length);
    FloatVector shift = Lanes.all(max);
    FloatVector sum = Lanes.zero();
    for (int i = 0; i < bound; i += Lanes.L) {
      sum = sum.add(Lanes.expOfNegative(Lanes.load(x + 4L * i).sub(shift)));
    }
    float rest = 0;
    if (bound < length) {
      rest = sumOfExponentialsTail(x + 4L * bound, length - bound, max);
    }
    return Lanes.sum(sum) + rest;
  }

  private static float sumOfExponentialsTail(long x, int count, float max) {
    VectorMask<Float> tail = Lanes.first(count);
    FloatVector e = Lanes.expOfNegative(Lanes.load(x, tail).sub(max));
    return Lanes.sum(Lanes.zero().blend(e, tail));
  }

  @Override
  public double crossEntropyBackward(
      long logits, long targets, int rows, int width, float gradientScale) {
    double loss = 0;
    for (int r = 0; r < rows; r++) {
      int target = Lanes.getInt(targets + 4L * r);
      loss += crossEntropyBackwardRow(logits + 4L * r * width, target, width, gradientScale);
    }
    return loss;
  }

  private static double crossEntropyBackwardRow(
      long logits, int target, int width, float gradientScale) {
    float right = Lanes.get(logits + 4L * target);
    float max = max(logits, width);
    float sum = exponentials(logits, logits, width, max, 1f);
    float factor = gradientScale / sum;
    int bound = Lanes.bound(width);
    for (int i = 0; i < bound; i += Lanes.L) {
      Lanes.store(Lanes.load(logits + 4L * i).mul(factor), logits + 4L * i);
    }
    if (bound < width) {
      VectorMask<Float> tail = Lanes.first(width - bound);
      long at = logits + 4L * bound;
      Lanes.store(Lanes.load(at, tail).mul(factor), at, tail);
    }
    long hit = logits + 4L * target;
    Lanes.set(hit, Lanes.get(hit) - gradientScale);
    return max + Math.log(sum) - right;
  }

  @Override
  public void add(long out, long a, long b, int count) {
    int bound = Lanes.bound(count);
    for (int i = 0; i < bound; i += Lanes.L) {
      long at = 4L * i;
      Lanes.store(Lanes.load(a + at).add(Lanes.load(b + at)), out + at);
    }
    if (bound < count) {
      long at = 4L * bound;
      VectorMask<Float> tail = Lanes.first(count - bound);
      Lanes.store(Lanes.load(a + at, tail).add(Lanes.load(b + at, tail)), out + at, tail);
    }
  }

  @Override
  public void sgdStep(long x, long g, int count, float rate, float decay, float gradientScale) {
    int bound = Lanes.bound(count);
    for (int i = 0; i < bound; i += Lanes.L) {
      long at = 4L * i;
      FloatVector now = Lanes.load(x + at);
      FloatVector d = Lanes.all(decay).fma(now, Lanes.load(g + at).mul(gradientScale));
      Lanes.store(d.fma(Lanes.all(-rate), now), x + at);
    }
    for (int i = bound; i < count; i++) {
      long at = 4L * i;
      float now = Lanes.get(x + at);
      float d = Math.fma(decay, now, gradientScale * Lanes.get(g + at));
      Lanes.set(x + at, Math.fma(-rate, d, now));
    }
  }

  @Override
  public void momentumStep(
      long x,
      long m,
      long g,
      int count,
      float rate,
      float momentum,
      boolean nesterov,
      float decay,
      float gradientScale) {
    int bound = Lanes.bound(count);
    FloatVector beta = Lanes.all(momentum);
    for (int i = 0; i < bound; i += Lanes.L) {
      long at = 4L * i;
      FloatVector now = Lanes.load(x + at);
      FloatVector d = Lanes.all(decay).fma(now, Lanes.load(g + at).mul(gradientScale));
      FloatVector moved = beta.fma(Lanes.load(m + at), d);
      Lanes.store(moved, m + at);
      FloatVector direction = nesterov ? beta.fma(moved, d) : moved;
      Lanes.store(direction.fma(Lanes.all(-rate), now), x + at);
    }
    for (int i = bound; i < count; i++) {
      long at = 4L * i;
      float now = Lanes.get(x + at);
      float d = Math.fma(decay, now, gradientScale * Lanes.get(g + at));
      float moved = Math.fma(momentum, Lanes.get(m + at), d);
      Lanes.set(m + at, moved);
      Lanes.set(x + at, Math.fma(-rate, nesterov ? Math.fma(momentum, moved, d) : moved, now));
    }
  }

  @Override
  public void adamWStep(
      long x,
      long m,
      long v,
      long g,
      int count,
      float beta1,
      float beta2,
      float epsilon,
      float decayFactor,
      float stepSize,
      float rootScale,
      float gradientScale) {
    int bound = Lanes.bound(count);
    for (int i = 0; i < bound; i += Lanes.L) {
      long at = 4L * i;
      FloatVector d = Lanes.load(g + at).mul(gradientScale);
      FloatVector first = Lanes.load(m + at).fma(Lanes.all(beta1), d.mul(1 - beta1));
      FloatVector second = Lanes.load(v + at).fma(Lanes.all(beta2), d.mul(1 - beta2).mul(d));
      Lanes.store(first, m + at);
      Lanes.store(second, v + at);
      FloatVector denominator = second.sqrt().fma(Lanes.all(rootScale), Lanes.all(epsilon));
      FloatVector step = first.mul(stepSize).div(denominator);
      Lanes.store(Lanes.load(x + at).fma(Lanes.all(decayFactor), step.neg()), x + at);
    }
    for (int i = bound; i < count; i++) {
      long at = 4L * i;
      float d = gradientScale * Lanes.get(g + at);
      float first = Math.fma(beta1, Lanes.get(m + at), (1 - beta1) * d);
      float second = Math.fma(beta2, Lanes.get(v + at), (1 - beta2) * d * d);
      Lanes.set(m + at, first);
      Lanes.set(v + at, second);
      float denominator = Math.fma((float) Math.sqrt(second), rootScale, epsilon);
      Lanes.set(
          x + at, Math.fma(decayFactor, Lanes.get(x + at), -(stepSize * first / denominator)));
    }
  }
}
