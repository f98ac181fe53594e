package org.estafette.kernel;

import java.lang.foreign.ValueLayout;

/** {@link DecoderKernels} as scalar loops, with sums and functions in float64. */
final class DecoderKernelsScalar implements DecoderKernels {
  private static float get(long base, long index) {
    return RawMemory.get(base + 4 * index);
  }

  private static void set(long base, long index, double value) {
    RawMemory.set(base + 4 * index, (float) value);
  }

  @Override
  public void rmsNorm(
      long out, long rstd, long in, long gamma, int rows, int width, float epsilon) {
    for (int r = 0; r < rows; r++) {
      long row = (long) r * width;
      double squares = 0;
      for (int i = 0; i < width; i++) {
        double x = get(in, row + i);
        squares += x * x;
      }
      double scale = 1 / Math.sqrt(squares / width + epsilon);
      for (int i = 0; i < width; i++) {
        set(out, row + i, get(in, row + i) * scale * get(gamma, i));
      }
      set(rstd, r, scale);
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
    for (long i = 0; i < (long) rows * width; i++) {
      set(sum, i, (double) get(in, i) + get(branch, i));
    }
    rmsNorm(out, rstd, sum, gamma, rows, width, epsilon);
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
      long row = (long) r * width;
      double scale = get(rstd, r);
      double product = 0;
      for (int i = 0; i < width; i++) {
        product += get(dOut, row + i) * (double) get(gamma, i) * get(in, row + i) * scale;
      }
      for (int i = 0; i < width; i++) {
        double normed = get(in, row + i) * scale;
        double d = get(dOut, row + i);
        set(dGamma, i, get(dGamma, i) + d * normed);
        double dx = scale * (d * get(gamma, i) - normed * product / width);
        set(dIn, row + i, accumulate ? get(dIn, row + i) + dx : dx);
      }
    }
  }

  @Override
  public void rotate(long x, long angles, int heads, int width, boolean back) {
    int half = width / 2;
    for (int h = 0; h < heads; h++) {
      long head = (long) h * width;
      for (int i = 0; i < half; i++) {
        double cos = get(angles, i);
        double sin = back ? -get(angles, half + i) : get(angles, half + i);
        double a = get(x, head + i);
        double b = get(x, head + half + i);
        set(x, head + i, a * cos - b * sin);
        set(x, head + half + i, b * cos + a * sin);
      }
    }
  }

  @Override
  public void swiGlu(long out, long x, int rows, int width) {
    for (int r = 0; r < rows; r++) {
      long gates = 2L * r * width;
      for (int i = 0; i < width; i++) {
        double gate = get(x, gates + i);
        double up = get(x, gates + width + i);
        double sigmoid = 1 / (1 + Math.exp(-gate));
        double silu = gate * sigmoid;
        set(out, (long) r * width + i, silu * up);
        set(x, gates + i, up * (sigmoid + silu * (1 - sigmoid)));
        set(x, gates + width + i, silu);
      }
    }
  }

  @Override
  public void geGlu(long out, long x, int rows, int width) {
    double root = RowKernelsScalar.GELU_ROOT;
    double cube = RowKernelsScalar.GELU_CUBE;
    for (int r = 0; r < rows; r++) {
      long gates = 2L * r * width;
      for (int i = 0; i < width; i++) {
        double g = get(x, gates + i);
        double up = get(x, gates + width + i);
        double s = 1 / (1 + Math.exp(-2 * root * (g + cube * g * g * g)));
        double gelu = g * s;
        set(out, (long) r * width + i, gelu * up);
        set(x, gates + i, up * (s + gelu * (1 - s) * 2 * root * (1 + 3 * cube * g * g)));
        set(x, gates + width + i, gelu);
      }
    }
  }

  @Override
  public void swiGluBackward(long x, long dOut, int rows, int width) {
    for (int r = 0; r < rows; r++) {
      long gates = 2L * r * width;
      for (int i = 0; i < width; i++) {
        double d = get(dOut, (long) r * width + i);
        set(x, gates + i, d * get(x, gates + i));
        set(x, gates + width + i, d * get(x, gates + width + i));
      }
    }
  }

  @Override
  public void scoreKeys(
      long scores, long query, long keys, int ld, long places, int count, int width) {
    for (int j = 0; j < count; j++) {
      long key = row(keys, ld, places, j);
      double sum = 0;
      for (int i = 0; i < width; i++) {
        sum += get(query, i) * get(key, i);
      }
      set(scores, j, sum);
    }
  }

  @Override
  public void addValues(
      long out, long weights, long values, int ld, long places, int count, int width) {
    for (int j = 0; j < count; j++) {
      long value = row(values, ld, places, j);
      for (int i = 0; i < width; i++) {
        set(out, i, get(out, i) + get(weights, j) * get(value, i));
      }
    }
  }

  private static long row(long matrix, int ld, long places, int j) {
    return matrix + 4L * ld * RawMemory.ALL.get(ValueLayout.JAVA_INT, places + 4L * j);
  }
}
