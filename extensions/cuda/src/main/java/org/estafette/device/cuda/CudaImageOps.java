package org.estafette.device.cuda;

import org.estafette.device.DeviceVector;
import org.estafette.device.image.ConvolutionShape;
import org.estafette.device.image.GroupShape;
import org.estafette.device.image.ImageOps;
import org.estafette.kernel.image.Windows;

/**
 * Operations on images. Convolutions are im2col followed by matrix products. Everything except the
 * products is computed in float32.
 */
final class CudaImageOps implements ImageOps {
  /** Maximum number of elements to unfold at once. */
  private static final long MAX_UNFOLDED = 1L << 24;

  private static final int BLOCK = 256;

  private final GpuContext gpu;
  private final boolean mixed;

  CudaImageOps(GpuContext gpu) {
    this.gpu = gpu;
    this.mixed = gpu.mixed;
  }

  private static int block(ConvolutionShape shape) {
    long fitting = MAX_UNFOLDED / shape.windows().windowSize();
    return (int) Math.clamp(fitting, 1L, Math.min(shape.rows(), Integer.MAX_VALUE));
  }

  @Override
  public long convolutionScratch(ConvolutionShape shape) {
    return shape.windows().isPixels() ? 0 : (long) block(shape) * shape.windows().windowSize();
  }

  /** Appends the dimensions of the windows to the kernel's parameters. */
  private static ThreadStream and(ThreadStream stream, Windows w) {
    stream.and(w.height(), w.width(), w.channels()).and(w.windowHeight(), w.windowWidth());
    return stream.and(w.stride(), w.padding()).and(w.outHeight(), w.outWidth());
  }

  private long bytes() {
    return mixed ? 2 : 4;
  }

  /** Returns windows as rows of a matrix; for 1×1 windows, that is the input itself. */
  private long windows(long patches, long in, Windows w, long from, long count) {
    if (w.isPixels()) {
      return in + bytes() * from * w.channels();
    }
    ThreadStream stream = gpu.threadStream().with(patches, in, from, count);
    and(stream, w).runOver(mixed ? "unfold_b" : "unfold_f", count * w.windowSize(), false);
    return patches;
  }

  /** The input in the format that {@link #windows} reads. */
  private long input(DeviceVector in, ConvolutionShape shape) {
    return gpu.input(mixed && shape.windows().isPixels(), "in", in, shape.inSize());
  }

  private void usedScratch(DeviceVector scratch, ConvolutionShape shape) {
    gpu.wrote(mixed, scratch, convolutionScratch(shape));
  }

  @Override
  public void convolution(
      DeviceVector out,
      DeviceVector in,
      DeviceVector weight,
      DeviceVector scratch,
      ConvolutionShape shape) {
    long to = gpu.floatOutput("out", out, shape.outSize());
    long from = input(in, shape);
    long filters = gpu.input(mixed, "weight", weight, shape.weightSize());
    long patches = patches(scratch, shape);
    Windows w = shape.windows();
    int block = block(shape);
    for (long row = 0; row < shape.rows(); row += block) {
      int count = (int) Math.min(block, shape.rows() - row);
      long matrix = windows(patches, from, w, row, count);
      long at = to + 4 * row * shape.filters();
      gpu.multiply(
          false,
          true,
          count,
          shape.filters(),
          w.windowSize(),
          matrix,
          filters,
          mixed,
          0,
          at,
          false);
    }
    usedScratch(scratch, shape);
    gpu.wroteFloat(out, shape.outSize());
  }

  /** Address for the unfolded windows; 0 if none are needed. */
  private long patches(DeviceVector scratch, ConvolutionShape shape) {
    long n = convolutionScratch(shape);
    return n == 0 ? 0 : gpu.output(mixed, "scratch", scratch, n);
  }

  @Override
  public void convolutionWeightGradient(
      DeviceVector dWeight,
      DeviceVector dOut,
      DeviceVector in,
      DeviceVector scratch,
      ConvolutionShape shape) {
    long to = gpu.floatInput("dWeight", dWeight, shape.weightSize());
    long d = gpu.input(mixed, "dOut", dOut, shape.outSize());
    long from = input(in, shape);
    long patches = patches(scratch, shape);
    Windows w = shape.windows();
    int block = block(shape);
    for (long row = 0; row < shape.rows(); row += block) {
      int count = (int) Math.min(block, shape.rows() - row);
      long matrix = windows(patches, from, w, row, count);
      long at = d + bytes() * row * shape.filters();
      gpu.multiply(
          true, false, shape.filters(), w.windowSize(), count, at, matrix, mixed, 1, to, false);
    }
    usedScratch(scratch, shape);
    gpu.wroteFloat(dWeight, shape.weightSize());
  }

  @Override
  public void convolutionInputGradient(
      DeviceVector dIn,
      DeviceVector dOut,
      DeviceVector weight,
      DeviceVector scratch,
      ConvolutionShape shape) {
    long d = gpu.input(mixed, "dOut", dOut, shape.outSize());
    long filters = gpu.input(mixed, "weight", weight, shape.weightSize());
    long to = gpu.floatOutput("dIn", dIn, shape.inSize());
    long patches = patches(scratch, shape);
    Windows w = shape.windows();
    int size = w.windowSize();
    int block = block(shape);
    if (!w.isPixels()) {
      gpu.runtime.driver().fill(to, 0, shape.inSize(), gpu.threadStream().stream);
    }
    for (long row = 0; row < shape.rows(); row += block) {
      int count = (int) Math.min(block, shape.rows() - row);
      long at = d + bytes() * row * shape.filters();
      long into = w.isPixels() ? to + 4 * row * size : patches;
      boolean bfloatResult = mixed && !w.isPixels();
      gpu.multiply(
          false, false, count, size, shape.filters(), at, filters, mixed, 0, into, bfloatResult);
      if (!w.isPixels()) {
        ThreadStream stream =
            gpu.threadStream().with(to, patches, row).and((long) count).and(shape.inSize());
        and(stream, w).runOver(mixed ? "fold_b" : "fold_f", shape.inSize(), false);
      }
    }
    usedScratch(scratch, shape);
    gpu.wroteFloat(dIn, shape.inSize());
  }

  /** Uses only the grid's x dimension, because y and z are limited to 65,535. */
  private static int blocks(int each, GroupShape shape) {
    return Math.multiplyExact(each, shape.images());
  }

  @Override
  public void groupNorm(
      DeviceVector out,
      DeviceVector mean,
      DeviceVector rstd,
      DeviceVector in,
      DeviceVector gamma,
      DeviceVector beta,
      GroupShape shape) {
    long x = gpu.floatInput("in", in, shape.size());
    long g = gpu.floatInput("gamma", gamma, shape.channels());
    long b = gpu.floatInput("beta", beta, shape.channels());
    long to = gpu.floatOutput("out", out, shape.size());
    long mu = gpu.floatOutput("mean", mean, shape.kept());
    long scale = gpu.floatOutput("rstd", rstd, shape.kept());
    gpu.threadStream()
        .with(to, mu, scale, x)
        .and(g)
        .and(b)
        .and(shape.pixels(), shape.channels(), shape.groups())
        .run("group_norm", blocks(shape.groups(), shape), 1, 1, BLOCK, 0);
    gpu.wroteFloat(out, shape.size());
    gpu.wroteFloat(mean, shape.kept());
    gpu.wroteFloat(rstd, shape.kept());
  }

  @Override
  public void groupNormBackward(
      DeviceVector dIn,
      DeviceVector dGamma,
      DeviceVector dBeta,
      DeviceVector dOut,
      DeviceVector in,
      DeviceVector mean,
      DeviceVector rstd,
      DeviceVector gamma,
      DeviceVector scratch,
      GroupShape shape) {
    int c = shape.channels();
    long d = gpu.floatInput("dOut", dOut, shape.size());
    long x = gpu.floatInput("in", in, shape.size());
    long mu = gpu.floatInput("mean", mean, shape.kept());
    long scale = gpu.floatInput("rstd", rstd, shape.kept());
    long g = gpu.floatInput("gamma", gamma, c);
    long sumGamma = gpu.floatInput("dGamma", dGamma, c);
    long sumBeta = gpu.floatInput("dBeta", dBeta, c);
    long to = gpu.floatOutput("dIn", dIn, shape.size());
    ThreadStream stream = gpu.threadStream();
    long sums = stream.scratch(8 * shape.kept());
    long products = sums + 4 * shape.kept();
    stream
        .with(sums, products, d, x)
        .and(mu)
        .and(scale)
        .and(shape.pixels(), c)
        .run("group_norm_sums", blocks(c, shape), 1, 1, BLOCK, 0);
    stream
        .with(to, d, x, mu)
        .and(scale)
        .and(g)
        .and(sums)
        .and(products)
        .and(shape.pixels(), c, shape.groups())
        .run("group_norm_backward", blocks(shape.groups(), shape), 1, 1, BLOCK, 0);
    Reductions.finish(gpu, sumBeta, sumGamma, sums, shape.images(), c);
    gpu.wroteFloat(dIn, shape.size());
    gpu.wroteFloat(dGamma, c);
    gpu.wroteFloat(dBeta, c);
  }

  @Override
  public void relu(DeviceVector x, long count) {
    long p = gpu.floatInput("x", x, count);
    boolean wide = GpuContext.wide(p);
    gpu.threadStream().with(p, count).and(wide).runOver("relu_f", count, wide);
    gpu.wroteFloat(x, count);
  }

  @Override
  public void maxPool(DeviceVector out, DeviceVector in, Windows windows, int images) {
    pool("max_pool", out, in, windows, images);
  }

  @Override
  public void averagePool(DeviceVector out, DeviceVector in, Windows windows, int images) {
    pool("average_pool", out, in, windows, images);
  }

  private void pool(String kernel, DeviceVector out, DeviceVector in, Windows w, int images) {
    w.requireUnpadded();
    long n = w.outSize(images);
    long x = gpu.floatInput("in", in, w.inSize(images));
    long to = gpu.floatOutput("out", out, n);
    and(gpu.threadStream().with(to, x, n), w).runOver(kernel, n, false);
    gpu.wroteFloat(out, n);
  }

  @Override
  public void maxPoolBackward(
      DeviceVector dIn,
      DeviceVector dOut,
      DeviceVector out,
      DeviceVector in,
      Windows windows,
      int images) {
    windows.requireUnpadded();
    long n = windows.inSize(images);
    long d = gpu.floatInput("dOut", dOut, windows.outSize(images));
    long y = gpu.floatInput("out", out, windows.outSize(images));
    long x = gpu.floatInput("in", in, n);
    long to = gpu.floatOutput("dIn", dIn, n);
    ThreadStream stream = gpu.threadStream().with(to, d, y, x).and(n);
    and(stream, windows).runOver("max_pool_backward", n, false);
    gpu.wroteFloat(dIn, n);
  }

  @Override
  public void averagePoolBackward(
      DeviceVector dIn, DeviceVector dOut, Windows windows, int images) {
    windows.requireUnpadded();
    long n = windows.inSize(images);
    long d = gpu.floatInput("dOut", dOut, windows.outSize(images));
    long to = gpu.floatOutput("dIn", dIn, n);
    and(gpu.threadStream().with(to, d, n), windows).runOver("average_pool_backward", n, false);
    gpu.wroteFloat(dIn, n);
  }
}
