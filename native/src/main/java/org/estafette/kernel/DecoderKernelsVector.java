package org.estafette.kernel;

import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.VectorMask;

/**
 * {@link DecoderKernels} with the Vector API. The loops are small static methods, and those with an
 * exponential or a masked tail are separate, as in {@link RowKernelsVector}.
 */
final class DecoderKernelsVector implements DecoderKernels {
  @Override
  public void rmsNorm(
      long out, long rstd, long in, long gamma, int rows, int width, float epsilon) {
    for (int r = 0; r < rows; r++) {
      long row = 4L * r * width;
      normalize(
          out + row, rstd + 4L * r, in + row, squares(in + row, width), gamma, width, epsilon);
    }
  }

  @Override
  public void residualRmsNorm(
      long out,
      long sum,
      long rstd,
      long in,
      long branch,
      long gamma,
      int rows,
      int width,
      float epsilon) {
    for (int r = 0; r < rows; r++) {
      long row = 4L * r * width;
      float squares = residual(sum + row, in + row, branch + row, width);
      normalize(out + row, rstd + 4L * r, sum + row, squares, gamma, width, epsilon);
    }
  }

  private static float squares(long in, int width) {
    int bound = Lanes.bound(width);
    FloatVector squares = Lanes.zero();
    for (int i = 0; i < bound; i += Lanes.L) {
      FloatVector x = Lanes.load(in + 4L * i);
      squares = x.fma(x, squares);
    }
    if (bound < width) {
      FloatVector x = Lanes.load(in + 4L * bound, Lanes.first(width - bound));
      squares = x.fma(x, squares);
    }
    return Lanes.sum(squares);
  }

  private static float residual(long out, long in, long branch, int width) {
    int bound = Lanes.bound(width);
    FloatVector squares = Lanes.zero();
    for (int i = 0; i < bound; i += Lanes.L) {
      long at = 4L * i;
      FloatVector x = Lanes.load(in + at).add(Lanes.load(branch + at));
      Lanes.store(x, out + at);
      squares = x.fma(x, squares);
    }
    if (bound < width) {
      long at = 4L * bound;
      VectorMask<Float> tail = Lanes.first(width - bound);
      FloatVector x = Lanes.load(in + at, tail).add(Lanes.load(branch + at, tail));
      Lanes.store(x, out + at, tail);
      squares = x.fma(x, squares);
    }
    return Lanes.sum(squares);
  }

  private static void normalize(
      long out, long rstd, long in, float squares, long gamma, int width, float epsilon) {
    int bound = Lanes.bound(width);
    float scale = (float) (1 / Math.sqrt(squares / width + epsilon));
    Lanes.set(rstd, scale);
    FloatVector factor = Lanes.all(scale);
    for (int i = 0; i < bound; i += Lanes.L) {
      long at = 4L * i;
      Lanes.store(Lanes.load(in + at).mul(factor).mul(Lanes.load(gamma + at)), out + at);
    }
    if (bound < width) {
      long at = 4L * bound;
      VectorMask<Float> tail = Lanes.first(width - bound);
      FloatVector normed = Lanes.load(in + at, tail).mul(factor);
      Lanes.store(normed.mul(Lanes.load(gamma + at, tail)), out + at, tail);
    }
  }

  @Override
  public void rmsNormBackward(
      long dIn,
      long dGamma,
      long dOut,
      long in,
      long rstd,
      long gamma,
      int rows,
      int width,
      boolean accumulate) {
    for (int r = 0; r < rows; r++) {
      long row = 4L * r * width;
      float scale = Lanes.get(rstd + 4L * r);
      float product = products(dGamma, dOut + row, in + row, scale, gamma, width);
      apply(dIn + row, dOut + row, in + row, scale, gamma, product / width, width, accumulate);
    }
  }

  /** dGamma += dOut·normed; returns Σ dOut·gamma·normed. */
  private static float products(
      long dGamma, long dOut, long in, float rstd, long gamma, int width) {
    int bound = Lanes.bound(width);
    FloatVector factor = Lanes.all(rstd);
    FloatVector sum = Lanes.zero();
    for (int i = 0; i < bound; i += Lanes.L) {
      long at = 4L * i;
      FloatVector d = Lanes.load(dOut + at).mul(Lanes.load(in + at).mul(factor));
      sum = d.fma(Lanes.load(gamma + at), sum);
      Lanes.store(d.add(Lanes.load(dGamma + at)), dGamma + at);
    }
    if (bound < width) {
      long at = 4L * bound;
      VectorMask<Float> tail = Lanes.first(width - bound);
      FloatVector d = Lanes.load(dOut + at, tail).mul(Lanes.load(in + at, tail).mul(factor));
      sum = d.fma(Lanes.load(gamma + at, tail), sum);
      Lanes.store(d.add(Lanes.load(dGamma + at, tail)), dGamma + at, tail);
    }
    return Lanes.sum(sum);
  }

  private static void apply(
      long dIn,
      long dOut,
      long in,
      float rstd,
      long gamma,
      float mean,
      int width,
      boolean accumulate) {
    int bound = Lanes.bound(width);
    FloatVector factor = Lanes.all(rstd);
    // normed·mean = in·(rstd·mean).
    FloatVector product = Lanes.all(-rstd * mean);
    for (int i = 0; i < bound; i += Lanes.L) {
      long at = 4L * i;
      FloatVector d = Lanes.load(dOut + at).mul(Lanes.load(gamma + at));
      FloatVector dx = Lanes.load(in + at).fma(product, d).mul(factor);
      Lanes.store(accumulate ? dx.add(Lanes.load(dIn + at)) : dx, dIn + at);
    }
    if (bound < width) {
      long at = 4L * bound;
      VectorMask<Float> tail = Lanes.first(width - bound);
      FloatVector d = Lanes.load(dOut + at, tail).mul(Lanes.load(gamma + at, tail));
      FloatVector dx = Lanes.load(in + at, tail).fma(product, d).mul(factor);
      Lanes.store(accumulate ? dx.add(Lanes.load(dIn + at, tail)) : dx, dIn + at, tail);
    }
  }

  @Override
  public void rotate(long x, long angles, int heads, int width, boolean back) {
    for (int h = 0; h < heads; h++) {
      rotate(x + 4L * h * width, angles, width / 2, back ? -1f : 1f);
    }
  }

  private static void rotate(long x, long angles, int half, float direction) {
    int bound = Lanes.bound(half);
    long second = x + 4L * half;
    long sines = angles + 4L * half;
    for (int i = 0; i < bound; i += Lanes.L) {
      long at = 4L * i;
      FloatVector cos = Lanes.load(angles + at);
      FloatVector sin = Lanes.load(sines + at).mul(direction);
      FloatVector a = Lanes.load(x + at);
      FloatVector b = Lanes.load(second + at);
      Lanes.store(a.mul(cos).sub(b.mul(sin)), x + at);
      Lanes.store(b.mul(cos).add(a.mul(sin)), second + at);
    }
    if (bound < half) {
      long at = 4L * bound;
      VectorMask<Float> tail = Lanes.first(half - bound);
      FloatVector cos = Lanes.load(angles + at, tail);
      FloatVector sin = Lanes.load(sines + at, tail).mul(direction);
      FloatVector a = Lanes.load(x + at, tail);
      FloatVector b = Lanes.load(second + at, tail);
      Lanes.store(a.mul(cos).sub(b.mul(sin)), x + at, tail);
      Lanes.store(b.mul(cos).add(a.mul(sin)), second + at, tail);
    }
  }

  /** Two passes over a row, which stays in the L1 cache, as for GELU. */
  @Override
  public void swiGlu(long out, long x, int rows, int width) {
    for (int r = 0; r < rows; r++) {
      long gate = x + 8L * r * width;
      sigmoids(out + 4L * r * width, gate, width);
      swiGluFromSigmoids(out + 4L * r * width, gate, gate + 4L * width, width);
    }
  }

  private static void sigmoids(long out, long gate, int width) {
    int bound = Lanes.bound(width);
    for (int i = 0; i < bound; i += Lanes.L) {
      Lanes.store(Lanes.sigmoid(Lanes.load(gate + 4L * i)), out + 4L * i);
    }
    if (bound < width) {
      sigmoidsTail(out + 4L * bound, gate + 4L * bound, width - bound);
    }
  }

  private static void sigmoidsTail(long out, long gate, int count) {
    VectorMask<Float> tail = Lanes.first(count);
    Lanes.store(Lanes.sigmoid(Lanes.load(gate, tail)), out, tail);
  }

  /** out = silu(gate)·up where out contains the sigmoids; gate and up become its derivatives. */
  private static void swiGluFromSigmoids(long out, long gate, long up, int width) {
    int bound = Lanes.bound(width);
    for (int i = 0; i < bound; i += Lanes.L) {
      long at = 4L * i;
      FloatVector sigmoid = Lanes.load(out + at);
      FloatVector silu = Lanes.load(gate + at).mul(sigmoid);
      FloatVector u = Lanes.load(up + at);
      Lanes.store(silu.mul(u), out + at);
      Lanes.store(silu.sub(silu.mul(sigmoid)).add(sigmoid).mul(u), gate + at);
      Lanes.store(silu, up + at);
    }
    if (bound < width) {
      long at = 4L * bound;
      VectorMask<Float> tail = Lanes.first(width - bound);
      FloatVector sigmoid = Lanes.load(out + at, tail);
      FloatVector silu = Lanes.load(gate + at, tail).mul(sigmoid);
      FloatVector u = Lanes.load(up + at, tail);
      Lanes.store(silu.mul(u), out + at, tail);
      Lanes.store(silu.sub(silu.mul(sigmoid)).add(sigmoid).mul(u), gate + at, tail);
      Lanes.store(silu, up + at, tail);
    }
  }

  @Override
  public void geGlu(long out, long x, int rows, int width) {
    int bound = Lanes.bound(width);
    long rest = 4L * bound;
    for (int r = 0; r < rows; r++) {
      long row = out + 4L * r * width;
      long gate = x + 8L * r * width;
      long up = gate + 4L * width;
      geluGates(row, gate, bound);
      geGluFromGates(row, gate, up, bound);
      if (bound < width) {
        geluGatesTail(row + rest, gate + rest, width - bound);
        geGluTail(row + rest, gate + rest, up + rest, width - bound);
      }
    }
  }

  private static void geluGates(long out, long gate, int bound) {
    for (int i = 0; i < bound; i += Lanes.L) {
      Lanes.store(Lanes.geluGate(Lanes.load(gate + 4L * i)), out + 4L * i);
    }
  }

  private static void geluGatesTail(long out, long gate, int count) {
    VectorMask<Float> tail = Lanes.first(count);
    Lanes.store(Lanes.geluGate(Lanes.load(gate, tail)), out, tail);
  }

  /** As {@link #swiGluFromSigmoids}, where out contains {@link Lanes#geluGate} of the gates. */
  private static void geGluFromGates(long out, long gate, long up, int bound) {
    for (int i = 0; i < bound; i += Lanes.L) {
      long at = 4L * i;
      FloatVector s = Lanes.load(out + at);
      FloatVector g = Lanes.load(gate + at);
      FloatVector u = Lanes.load(up + at);
      FloatVector gelu = g.mul(s);
      Lanes.store(gelu.mul(u), out + at);
      Lanes.store(Lanes.geluSlope(g, s).mul(u), gate + at);
      Lanes.store(gelu, up + at);
    }
  }

  private static void geGluTail(long out, long gate, long up, int count) {
    VectorMask<Float> tail = Lanes.first(count);
    FloatVector s = Lanes.load(out, tail);
    FloatVector g = Lanes.load(gate, tail);
    FloatVector u = Lanes.load(up, tail);
    FloatVector gelu = g.mul(s);
    Lanes.store(gelu.mul(u), out, tail);
    Lanes.store(Lanes.geluSlope(g, s).mul(u), gate, tail);
    Lanes.store(gelu, up, tail);
  }

  @Override
  public void swiGluBackward(long x, long dOut, int rows, int width) {
    for (int r = 0; r < rows; r++) {
      multiply(x + 8L * r * width, dOut + 4L * r * width, width);
      multiply(x + 8L * r * width + 4L * width, dOut + 4L * r * width, width);
    }
  }

  private static void multiply(long x, long by, int width) {
    int bound = Lanes.bound(width);
    for (int i = 0; i < bound; i += Lanes.L) {
      Lanes.store(Lanes.load(x + 4L * i).mul(Lanes.load(by + 4L * i)), x + 4L * i);
    }
    if (bound < width) {
      long at = 4L * bound;
      VectorMask<Float> tail = Lanes.first(width - bound);
      Lanes.store(Lanes.load(x + at, tail).mul(Lanes.load(by + at, tail)), x + at, tail);
    }
  }

  @Override
  public void scoreKeys(
      long scores, long query, long keys, int ld, long places, int count, int width) {
    if (width % Lanes.L != 0) {
      DecoderKernels.scalar().scoreKeys(scores, query, keys, ld, places, count, width);
      return;
    }
    // Four keys at a time; the last one stands in for those that are missing.
    for (int j = 0; j < count; j += 4) {
      long j0 = 4L * j;
      long j1 = 4L * Math.min(j + 1, count - 1);
      long j2 = 4L * Math.min(j + 2, count - 1);
      long j3 = 4L * Math.min(j + 3, count - 1);
      long k0 = keys + 4L * ld * Lanes.getInt(places + j0);
      long k1 = keys + 4L * ld * Lanes.getInt(places + j1);
      long k2 = keys + 4L * ld * Lanes.getInt(places + j2);
      long k3 = keys + 4L * ld * Lanes.getInt(places + j3);
      FloatVector s0 = Lanes.zero();
      FloatVector s1 = Lanes.zero();
      FloatVector s2 = Lanes.zero();
      FloatVector s3 = Lanes.zero();
      for (long at = 0; at != 4L * width; at += Lanes.BYTES) {
        FloatVector q = Lanes.load(query + at);
        s0 = Lanes.load(k0 + at).fma(q, s0);
        s1 = Lanes.load(k1 + at).fma(q, s1);
        s2 = Lanes.load(k2 + at).fma(q, s2);
        s3 = Lanes.load(k3 + at).fma(q, s3);
      }
      Lanes.set(scores + j0, Lanes.sum(s0));
      Lanes.set(scores + j1, Lanes.sum(s1));
      Lanes.set(scores + j2, Lanes.sum(s2));
      Lanes.set(scores + j3, Lanes.sum(s3));
    }
  }

  @Override
  public void addValues(
      long out, long weights, long values, int ld, long places, int count, int width) {
    int i = 0;
    for (; i + 4 * Lanes.L <= width; i += 4 * Lanes.L) {
      addFourVectors(out + 4L * i, weights, values + 4L * i, ld, places, count);
    }
    for (; i + Lanes.L <= width; i += Lanes.L) {
      addVector(out + 4L * i, weights, values + 4L * i, ld, places, count);
    }
    if (i < width) {
      DecoderKernels.scalar()
          .addValues(out + 4L * i, weights, values + 4L * i, ld, places, count, width - i);
    }
  }

  private static void addFourVectors(
      long out, long weights, long values, int ld, long places, int count) {
    FloatVector s0 = Lanes.load(out);
    FloatVector s1 = Lanes.load(out + Lanes.BYTES);
    FloatVector s2 = Lanes.load(out + 2L * Lanes.BYTES);
    FloatVector s3 = Lanes.load(out + 3L * Lanes.BYTES);
    for (long at = 0; at != 4L * count; at += 4) {
      long value = values + 4L * ld * Lanes.getInt(places + at);
      FloatVector weight = Lanes.all(Lanes.get(weights + at));
      s0 = Lanes.load(value).fma(weight, s0);
      s1 = Lanes.load(value + Lanes.BYTES).fma(weight, s1);
      s2 = Lanes.load(value + 2L * Lanes.BYTES).fma(weight, s2);
      s3 = Lanes.load(value + 3L * Lanes.BYTES).fma(weight, s3);
    }
    Lanes.store(s0, out);
    Lanes.store(s1, out + Lanes.BYTES);
    Lanes.store(s2, out + 2L * Lanes.BYTES);
    Lanes.store(s3, out + 3L * Lanes.BYTES);
  }

  private static void addVector(
      long out, long weights, long values, int ld, long places, int count) {
    FloatVector sum = Lanes.load(out);
    for (long at = 0; at != 4L * count; at += 4) {
      long value = values + 4L * ld * Lanes.getInt(places + at);
      FloatVector weight = Lanes.all(Lanes.get(weights + at));
      sum = Lanes.load(value).fma(weight, sum);
    }
    Lanes.store(sum, out);
  }
}
