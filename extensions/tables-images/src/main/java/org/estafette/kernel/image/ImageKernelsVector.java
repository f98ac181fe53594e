package org.estafette.kernel.image;

import static jdk.incubator.vector.VectorOperators.EQ;

import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.VectorMask;
import org.estafette.kernel.Lanes;
import org.estafette.kernel.OuterKernels;
import org.estafette.kernel.RowKernelsVector;

/** {@link ImageKernels} with the Vector API, vectorised over the channels. */
final class ImageKernelsVector implements ImageKernels {
  /** Elements per call of an elementwise kernel, so that its loop can use an int counter. */
  private static final int CHUNK = 1 << 20;

  private static final OuterKernels FLAT = OuterKernels.best();
  private static final double EPSILON = ImageKernelsScalar.EPSILON;

  @Override
  public void unfold(long patches, long in, Windows windows, long from, int count) {
    slide(false, patches, in, windows, from, count);
  }

  @Override
  public void fold(long in, long patches, Windows windows, long from, int count) {
    slide(true, patches, in, windows, from, count);
  }

  /** Folds or unfolds one window after the other. */
  private static void slide(
      boolean folds, long patches, long in, Windows windows, long from, int count) {
    int outWidth = windows.outWidth();
    int outHeight = windows.outHeight();
    int size = windows.windowSize();
    long image = in + 4L * windows.imageSize() * (from / windows.count());
    int y = (int) (from % windows.count()) / outWidth;
    int x = (int) (from % windows.count()) % outWidth;
    for (int i = 0; i < count; i++) {
      long patch = patches + 4L * size * i;
      int top = y * windows.stride() - windows.padding();
      int left = x * windows.stride() - windows.padding();
      if (folds) {
        foldWindow(image, patch, windows, top, left);
      } else {
        unfoldWindow(patch, image, windows, top, left);
      }
      if (++x == outWidth) {
        x = 0;
        if (++y == outHeight) {
          y = 0;
          image += 4L * windows.imageSize();
        }
      }
    }
  }

  /**
   * Each row of a window is contiguous in the image: windowWidth·channels elements, minus padding.
   */
  private static void unfoldWindow(long to, long image, Windows w, int top, int left) {
    int channels = w.channels();
    int run = w.windowWidth() * channels;
    int before = Math.max(0, -left) * channels;
    int end = Math.min(w.windowWidth(), w.width() - left) * channels;
    long row = image + 4L * (top * w.width() + left) * channels;
    long at = to;
    for (int wy = 0; wy < w.windowHeight(); wy++) {
      if (top + wy < 0 || top + wy >= w.height()) {
        RowKernelsVector.zero(at, run);
      } else {
        RowKernelsVector.zero(at, before);
        copy(at + 4L * before, row + 4L * before, end - before);
        RowKernelsVector.zero(at + 4L * end, run - end);
      }
      row += 4L * w.width() * channels;
      at += 4L * run;
    }
  }

  private static void copy(long to, long from, int count) {
    int bound = Lanes.bound(count);
    for (int i = 0; i < bound; i += Lanes.L) {
      Lanes.store(Lanes.load(from + 4L * i), to + 4L * i);
    }
    if (bound < count) {
      VectorMask<Float> tail = Lanes.first(count - bound);
      Lanes.store(Lanes.load(from + 4L * bound, tail), to + 4L * bound, tail);
    }
  }

  private static void foldWindow(long image, long patch, Windows w, int top, int left) {
    int channels = w.channels();
    int run = w.windowWidth() * channels;
    int before = Math.max(0, -left) * channels;
    int end = Math.min(w.windowWidth(), w.width() - left) * channels;
    long row = image + 4L * (top * w.width() + left) * channels;
    long at = patch;
    for (int wy = 0; wy < w.windowHeight(); wy++) {
      if (top + wy >= 0 && top + wy < w.height()) {
        add(row + 4L * before, at + 4L * before, end - before);
      }
      row += 4L * w.width() * channels;
      at += 4L * run;
    }
  }

  private static void add(long to, long from, int count) {
    int bound = Lanes.bound(count);
    for (int i = 0; i < bound; i += Lanes.L) {
      Lanes.store(Lanes.load(to + 4L * i).add(Lanes.load(from + 4L * i)), to + 4L * i);
    }
    if (bound < count) {
      long at = 4L * bound;
      VectorMask<Float> tail = Lanes.first(count - bound);
      Lanes.store(Lanes.load(to + at, tail).add(Lanes.load(from + at, tail)), to + at, tail);
    }
  }

  @Override
  public void maxPool(long out, long in, Windows windows, int images) {
    pool(Pooling.MAX, out, 0, in, 0, windows, images);
  }

  private static void pool(
      Pooling kind, long out, long dOut, long in, long dIn, Windows w, int images) {
    int channels = w.channels();
    int rows = w.windowHeight();
    int run = w.windowWidth() * channels;
    int step = w.width() * channels;
    float share = 1f / (w.windowHeight() * w.windowWidth());
    long to = 0;
    for (int i = 0; i < images; i++) {
      for (int y = 0; y < w.outHeight(); y++) {
        for (int x = 0; x < w.outWidth(); x++) {
          long pixel = ((long) i * w.height() + y * w.stride()) * w.width() + x * w.stride();
          long from = 4 * pixel * channels;
          for (int c = 0; c < channels; c += Lanes.L) {
            int lanes = Math.min(Lanes.L, channels - c);
            long a = to + 4L * c;
            long b = from + 4L * c;
            switch (kind) {
              case MAX -> max(out + a, in + b, rows, run, step, channels, lanes);
              case MAX_BACKWARD ->
                  maxBackward(dIn + b, dOut + a, out + a, in + b, rows, run, step, channels, lanes);
              case AVERAGE -> mean(out + a, in + b, rows, run, step, channels, lanes, share);
              case AVERAGE_BACKWARD ->
                  averageBackward(dIn + b, dOut + a, rows, run, step, channels, lanes, share);
            }
          }
          to += 4L * channels;
        }
      }
    }
  }

  private static void max(long out, long in, int rows, int run, int step, int channels, int lanes) {
    VectorMask<Float> mask = Lanes.first(lanes);
    FloatVector max = Lanes.load(in, mask);
    for (int r = 0; r < rows; r++) {
      long row = in + 4L * r * step;
      for (int i = 0; i < run; i += channels) {
        // The JIT knows the class of a loaded vector. For a loop's variable it needs a profile,
        // and if it has none yet, the loop allocates its vectors for good.
        max = Lanes.load(row + 4L * i, mask).max(max);
      }
    }
    Lanes.store(max, out, mask);
  }

  /** Adds the gradient to the first maximum only: it is set to zero once it has been added. */
  private static void maxBackward(
      long dIn,
      long dOut,
      long out,
      long in,
      int rows,
      int run,
      int step,
      int channels,
      int lanes) {
    VectorMask<Float> mask = Lanes.first(lanes);
    FloatVector max = Lanes.load(out, mask);
    FloatVector left = Lanes.load(dOut, mask);
    for (int r = 0; r < rows; r++) {
      for (int i = 0; i < run; i += channels) {
        long at = 4L * (r * step + i);
        VectorMask<Float> here = Lanes.load(in + at, mask).compare(EQ, max);
        FloatVector added = Lanes.zero().blend(left, here);
        Lanes.store(Lanes.load(dIn + at, mask).add(added), dIn + at, mask);
        left = left.blend(0f, here);
      }
    }
  }

  private static void mean(
      long out, long in, int rows, int run, int step, int channels, int lanes, float share) {
    VectorMask<Float> mask = Lanes.first(lanes);
    FloatVector sum = Lanes.zero();
    for (int r = 0; r < rows; r++) {
      long row = in + 4L * r * step;
      for (int i = 0; i < run; i += channels) {
        sum = sum.add(Lanes.load(row + 4L * i, mask));
      }
    }
    Lanes.store(sum.mul(share), out, mask);
  }

  private static void averageBackward(
      long dIn, long dOut, int rows, int run, int step, int channels, int lanes, float share) {
    VectorMask<Float> mask = Lanes.first(lanes);
    FloatVector d = Lanes.load(dOut, mask).mul(share);
    for (int r = 0; r < rows; r++) {
      for (int i = 0; i < run; i += channels) {
        long at = dIn + 4L * (r * step + i);
        Lanes.store(Lanes.load(at, mask).add(d), at, mask);
      }
    }
  }

  @Override
  public void maxPoolBackward(long dIn, long dOut, long out, long in, Windows windows, int images) {
    FLAT.fill(dIn, (long) images * windows.imageSize(), 0);
    pool(Pooling.MAX_BACKWARD, out, dOut, in, dIn, windows, images);
  }

  @Override
  public void averagePool(long out, long in, Windows windows, int images) {
    pool(Pooling.AVERAGE, out, 0, in, 0, windows, images);
  }

  @Override
  public void averagePoolBackward(long dIn, long dOut, Windows windows, int images) {
    FLAT.fill(dIn, (long) images * windows.imageSize(), 0);
    pool(Pooling.AVERAGE_BACKWARD, 0, dOut, 0, dIn, windows, images);
  }

  @Override
  public void groupNorm(
      long out,
      long mean,
      long rstd,
      long in,
      long gamma,
      long beta,
      int images,
      int pixels,
      int channels,
      int groups) {
    for (int i = 0; i < images; i++) {
      long image = 4L * i * pixels * channels;
      long statistics = 4L * i * channels;
      groupNormImage(
          out + image,
          mean + statistics,
          rstd + statistics,
          in + image,
          gamma,
          beta,
          pixels,
          channels,
          channels / groups);
    }
  }

  /**
   * Sums run over the pixels, one vector of channels at a time; scalar loops then combine the
   * channels of each group and store the result at every channel for the next pass.
   */
  private static void groupNormImage(
      long out,
      long mean,
      long rstd,
      long in,
      long gamma,
      long beta,
      int pixels,
      int channels,
      int size) {
    for (int c = 0; c < channels; c += Lanes.L) {
      sums(mean + 4L * c, in + 4L * c, pixels, channels, lanes(channels, c));
    }
    for (int c = 0; c < channels; c += size) {
      fill(mean + 4L * c, size, (float) (total(mean + 4L * c, size) / ((double) pixels * size)));
    }
    for (int c = 0; c < channels; c += Lanes.L) {
      squares(rstd + 4L * c, in + 4L * c, mean + 4L * c, pixels, channels, lanes(channels, c));
    }
    for (int c = 0; c < channels; c += size) {
      double variance = total(rstd + 4L * c, size) / ((double) pixels * size);
      fill(rstd + 4L * c, size, (float) (1 / Math.sqrt(variance + EPSILON)));
    }
    for (int c = 0; c < channels; c += Lanes.L) {
      long at = 4L * c;
      scale(
          out + at,
          in + at,
          mean + at,
          rstd + at,
          gamma + at,
          beta + at,
          pixels,
          channels,
          lanes(channels, c));
    }
  }

  private static void sums(long to, long in, int pixels, int channels, int count) {
    VectorMask<Float> mask = Lanes.first(count);
    FloatVector sum = Lanes.zero();
    for (int p = 0; p < pixels; p++) {
      sum = sum.add(Lanes.load(in + 4L * p * channels, mask));
    }
    Lanes.store(sum, to, mask);
  }

  private static int lanes(int channels, int from) {
    return Math.min(Lanes.L, channels - from);
  }

  private static void fill(long x, int count, float value) {
    for (int i = 0; i < count; i++) {
      Lanes.set(x + 4L * i, value);
    }
  }

  private static double total(long x, int count) {
    double sum = 0;
    for (int i = 0; i < count; i++) {
      sum += Lanes.get(x + 4L * i);
    }
    return sum;
  }

  private static void squares(long to, long in, long mean, int pixels, int channels, int count) {
    VectorMask<Float> mask = Lanes.first(count);
    FloatVector center = Lanes.load(mean, mask);
    FloatVector sum = Lanes.zero();
    for (int p = 0; p < pixels; p++) {
      FloatVector d = Lanes.load(in + 4L * p * channels, mask).sub(center);
      sum = d.fma(d, sum);
    }
    Lanes.store(sum, to, mask);
  }

  private static void scale(
      long out,
      long in,
      long mean,
      long rstd,
      long gamma,
      long beta,
      int pixels,
      int channels,
      int count) {
    VectorMask<Float> mask = Lanes.first(count);
    FloatVector center = Lanes.load(mean, mask);
    FloatVector factor = Lanes.load(rstd, mask).mul(Lanes.load(gamma, mask));
    FloatVector shift = Lanes.load(beta, mask);
    for (int p = 0; p < pixels; p++) {
      long at = 4L * p * channels;
      Lanes.store(Lanes.load(in + at, mask).sub(center).fma(factor, shift), out + at, mask);
    }
  }

  @Override
  public void groupNormBackward(
      long dIn,
      long dGamma,
      long dBeta,
      long dOut,
      long in,
      long mean,
      long rstd,
      long gamma,
      long scratch,
      int images,
      int pixels,
      int channels,
      int groups) {
    for (int i = 0; i < images; i++) {
      long image = 4L * i * pixels * channels;
      long statistics = 4L * i * channels;
      groupNormBackwardImage(
          dIn + image,
          dGamma,
          dBeta,
          dOut + image,
          in + image,
          mean + statistics,
          rstd + statistics,
          gamma,
          scratch,
          scratch + 4L * channels,
          pixels,
          channels,
          channels / groups);
    }
  }

  private static void groupNormBackwardImage(
      long dIn,
      long dGamma,
      long dBeta,
      long dOut,
      long in,
      long mean,
      long rstd,
      long gamma,
      long sums,
      long products,
      int pixels,
      int channels,
      int size) {
    for (int c = 0; c < channels; c += Lanes.L) {
      long at = 4L * c;
      sums(sums + at, dOut + at, pixels, channels, lanes(channels, c));
      products(
          products + at,
          dOut + at,
          in + at,
          mean + at,
          rstd + at,
          pixels,
          channels,
          lanes(channels, c));
    }
    for (int c = 0; c < channels; c += size) {
      long at = 4L * c;
      reduceGroup(
          dGamma + at,
          dBeta + at,
          sums + at,
          products + at,
          gamma + at,
          size,
          pixels * (long) size);
    }
    for (int c = 0; c < channels; c += Lanes.L) {
      long at = 4L * c;
      inputGradient(
          dIn + at,
          dOut + at,
          in + at,
          mean + at,
          rstd + at,
          gamma + at,
          sums + at,
          products + at,
          pixels,
          channels,
          lanes(channels, c));
    }
  }

  private static void products(
      long to, long dOut, long in, long mean, long rstd, int pixels, int channels, int count) {
    VectorMask<Float> mask = Lanes.first(count);
    FloatVector center = Lanes.load(mean, mask);
    FloatVector sum = Lanes.zero();
    for (int p = 0; p < pixels; p++) {
      long at = 4L * p * channels;
      FloatVector d = Lanes.load(in + at, mask).sub(center);
      sum = Lanes.load(dOut + at, mask).fma(d, sum);
    }
    Lanes.store(sum.mul(Lanes.load(rstd, mask)), to, mask);
  }

  /**
   * Adds a group's sums to dBeta and dGamma, then replaces them with the group's means of d·gamma.
   */
  private static void reduceGroup(
      long dGamma, long dBeta, long sums, long products, long gamma, int size, long elements) {
    double sum = 0;
    double product = 0;
    for (int c = 0; c < size; c++) {
      long at = 4L * c;
      float factor = Lanes.get(gamma + at);
      sum += (double) factor * Lanes.get(sums + at);
      product += (double) factor * Lanes.get(products + at);
      Lanes.set(dBeta + at, Lanes.get(dBeta + at) + Lanes.get(sums + at));
      Lanes.set(dGamma + at, Lanes.get(dGamma + at) + Lanes.get(products + at));
    }
    fill(sums, size, (float) (sum / elements));
    fill(products, size, (float) (product / elements));
  }

  /** dIn = rstd·(d·gamma − mean sum − normed·mean product). */
  private static void inputGradient(
      long dIn,
      long dOut,
      long in,
      long mean,
      long rstd,
      long gamma,
      long sums,
      long products,
      int pixels,
      int channels,
      int count) {
    VectorMask<Float> mask = Lanes.first(count);
    FloatVector center = Lanes.load(mean, mask);
    FloatVector factor = Lanes.load(rstd, mask);
    FloatVector weight = Lanes.load(gamma, mask).mul(factor);
    FloatVector sum = Lanes.load(sums, mask).mul(factor);
    FloatVector slope = Lanes.load(products, mask).mul(factor).mul(factor).neg();
    for (int p = 0; p < pixels; p++) {
      long at = 4L * p * channels;
      FloatVector d = Lanes.load(in + at, mask).sub(center);
      FloatVector from = Lanes.load(dOut + at, mask).mul(weight).sub(sum);
      Lanes.store(d.fma(slope, from), dIn + at, mask);
    }
  }

  @Override
  public void relu(long x, long count) {
    for (long i = 0; i < count; i += CHUNK) {
      reluChunk(x + 4 * i, (int) Math.min(CHUNK, count - i));
    }
  }

  private static void reluChunk(long x, int count) {
    int bound = Lanes.bound(count);
    for (int i = 0; i < bound; i += Lanes.L) {
      Lanes.store(Lanes.load(x + 4L * i).max(0f), x + 4L * i);
    }
    if (bound < count) {
      VectorMask<Float> tail = Lanes.first(count - bound);
      Lanes.store(Lanes.load(x + 4L * bound, tail).max(0f), x + 4L * bound, tail);
    }
  }

  private enum Pooling {
    MAX,
    MAX_BACKWARD,
    AVERAGE,
    AVERAGE_BACKWARD
  }
}
