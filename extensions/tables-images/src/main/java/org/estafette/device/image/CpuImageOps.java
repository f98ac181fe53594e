package org.estafette.device.image;

import static org.estafette.device.OperandChecks.need;

import com.google.auto.service.AutoService;
import org.estafette.device.CpuOperations;
import org.estafette.device.DeviceVector;
import org.estafette.kernel.Gemm;
import org.estafette.kernel.KernelCall;
import org.estafette.kernel.OuterKernels;
import org.estafette.kernel.Piece;
import org.estafette.kernel.image.ImageKernels;
import org.estafette.kernel.image.Windows;

/**
 * Operations on images on the CPU. A convolution unfolds as many windows as fit in the L2 cache
 * (im2col), multiplies them with the filters, and continues with the next ones. Each thread unfolds
 * into its own working space.
 */
public final class CpuImageOps implements ImageOps {
  /** Elements of unfolded windows that fit in the L2 cache together with filters and output. */
  private static final int CACHED = 1 << 16;

  /**
   * Each piece of a weight gradient has its own sum: these limit their number and their elements.
   */
  private static final int MAX_SUMS = 32;

  private static final int MAX_SUMMED = 1 << 22;

  /** With fewer windows, a piece would spend a noticeable time on clearing and adding its sum. */
  private static final int MIN_SUMMED_ROWS = 256;

  private static final OuterKernels FLAT = OuterKernels.best();

  private final Gemm gemm;
  private final ImageKernels kernels;

  CpuImageOps(Gemm gemm, ImageKernels kernels) {
    this.gemm = gemm;
    this.kernels = kernels;
  }

  @AutoService(CpuOperations.class)
  public static final class Provider implements CpuOperations {
    @Override
    public ImageOps create(Gemm gemm, boolean scalar) {
      return new CpuImageOps(gemm, scalar ? ImageKernels.scalar() : ImageKernels.best());
    }
  }

  /** Number of windows to unfold at once. */
  private static int block(ConvolutionShape shape) {
    return (int) Math.clamp(CACHED / shape.windows().windowSize(), 1L, shape.rows());
  }

  @Override
  public long convolutionScratch(ConvolutionShape shape) {
    return 0;
  }

  @Override
  public void convolution(
      DeviceVector out,
      DeviceVector in,
      DeviceVector weight,
      DeviceVector scratch,
      ConvolutionShape shape) {
    KernelCall.over(shape.rows(), shape.filters(), block(shape))
        .split(need("out", out, shape.outSize()))
        .with(need("in", in, shape.inSize()))
        .with(need("weight", weight, shape.weightSize()))
        .withObject(shape.windows())
        .run(this, CpuImageOps::convolution);
  }

  private void convolution(Piece p) {
    long out = p.address();
    long in = p.address();
    long weight = p.address();
    Windows w = windows(p);
    int size = w.windowSize();
    int filters = p.width();
    long rows = unfolded(p, in, w, p.from(), p.size());
    gemm.sgemm(
        false, true, p.size(), filters, size, 1f, rows, size, weight, size, 0f, out, filters);
  }

  /** Returns the windows as rows of a matrix; for 1×1 windows, that is the input itself. */
  private long unfolded(Piece p, long in, Windows w, long row, int count) {
    if (w.isPixels()) {
      return in + 4L * row * w.channels();
    }
    long patches = p.scratch((long) count * w.windowSize());
    kernels.unfold(patches, in, w, row, count);
    return patches;
  }

  @Override
  public void convolutionWeightGradient(
      DeviceVector dWeight,
      DeviceVector dOut,
      DeviceVector in,
      DeviceVector scratch,
      ConvolutionShape shape) {
    int block = block(shape);
    long pieces = Math.clamp(MAX_SUMMED / shape.weightSize(), 2, MAX_SUMS);
    long blocks =
        Math.max(Math.ceilDiv(shape.rows(), pieces * block), Math.ceilDiv(MIN_SUMMED_ROWS, block));
    KernelCall.over(shape.rows(), shape.filters(), blocks * block)
        .summed(need("dWeight", dWeight, shape.weightSize()), shape.weightSize())
        .split(need("dOut", dOut, shape.outSize()))
        .with(need("in", in, shape.inSize()))
        .withObject(shape.windows())
        .with(block)
        .run(this, CpuImageOps::weightGradient);
  }

  private void weightGradient(Piece p) {
    long dWeight = p.address();
    long dOut = p.address();
    long in = p.address();
    Windows w = windows(p);
    int block = p.integer();
    int size = w.windowSize();
    int filters = p.width();
    for (int row = 0; row < p.size(); row += block) {
      int count = Math.min(block, p.size() - row);
      long rows = unfolded(p, in, w, p.from() + row, count);
      long d = dOut + 4L * row * filters;
      gemm.sgemm(true, false, filters, size, count, 1f, d, filters, rows, size, 1f, dWeight, size);
    }
  }

  @Override
  public void convolutionInputGradient(
      DeviceVector dIn,
      DeviceVector dOut,
      DeviceVector weight,
      DeviceVector scratch,
      ConvolutionShape shape) {
    Windows w = shape.windows();
    int block = block(shape);
    // The windows of an image overlap, so a piece has whole images.
    KernelCall.over(shape.images(), shape.filters(), Math.max(1, block / w.count()))
        .split(need("dIn", dIn, shape.inSize()), w.imageSize())
        .split(need("dOut", dOut, shape.outSize()), (long) w.count() * shape.filters())
        .with(need("weight", weight, shape.weightSize()))
        .withObject(w)
        .with(block)
        .run(this, CpuImageOps::inputGradient);
  }

  private void inputGradient(Piece p) {
    long dIn = p.address();
    long dOut = p.address();
    long weight = p.address();
    Windows w = windows(p);
    int block = p.integer();
    int size = w.windowSize();
    int filters = p.width();
    long windows = (long) p.size() * w.count();
    if (!w.isPixels()) {
      FLAT.fill(dIn, (long) p.size() * w.imageSize(), 0);
    }
    for (long row = 0; row < windows; row += block) {
      int count = (int) Math.min(block, windows - row);
      long rows = w.isPixels() ? dIn + 4L * row * size : p.scratch((long) count * size);
      long d = dOut + 4L * row * filters;
      gemm.sgemm(false, false, count, size, filters, 1f, d, filters, weight, size, 0f, rows, size);
      if (!w.isPixels()) {
        kernels.fold(dIn, rows, w, row, count);
      }
    }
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
    overImages(shape)
        .split(need("out", out, shape.size()))
        .split(need("mean", mean, shape.kept()), shape.channels())
        .split(need("rstd", rstd, shape.kept()), shape.channels())
        .split(need("in", in, shape.size()))
        .with(need("gamma", gamma, shape.channels()))
        .with(need("beta", beta, shape.channels()))
        .run(kernels, CpuImageOps::groupNorm);
  }

  /** Begins a call in pieces of whole images, whose first operand is the shape. */
  private static KernelCall overImages(GroupShape shape) {
    return KernelCall.overRows(shape.images(), shape.pixels() * shape.channels()).withObject(shape);
  }

  private static void groupNorm(ImageKernels k, Piece p) {
    GroupShape s = p.object(GroupShape.class);
    k.groupNorm(
        p.address(),
        p.address(),
        p.address(),
        p.address(),
        p.address(),
        p.address(),
        p.size(),
        s.pixels(),
        s.channels(),
        s.groups());
  }

  /** Uses the working space of each thread instead of {@code scratch}. */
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
    need("scratch", scratch, 2L * shape.channels());
    overImages(shape)
        .split(need("dIn", dIn, shape.size()))
        .summed(need("dGamma", dGamma, shape.channels()), shape.channels())
        .summed(need("dBeta", dBeta, shape.channels()), shape.channels())
        .split(need("dOut", dOut, shape.size()))
        .split(need("in", in, shape.size()))
        .split(need("mean", mean, shape.kept()), shape.channels())
        .split(need("rstd", rstd, shape.kept()), shape.channels())
        .with(need("gamma", gamma, shape.channels()))
        .run(kernels, CpuImageOps::groupNormBackward);
  }

  private static void groupNormBackward(ImageKernels k, Piece p) {
    GroupShape s = p.object(GroupShape.class);
    k.groupNormBackward(
        p.address(),
        p.address(),
        p.address(),
        p.address(),
        p.address(),
        p.address(),
        p.address(),
        p.address(),
        p.scratch(2L * s.channels()),
        p.size(),
        s.pixels(),
        s.channels(),
        s.groups());
  }

  @Override
  public void relu(DeviceVector x, long count) {
    KernelCall.overElements(count)
        .split(need("x", x, count))
        .run(kernels, (k, p) -> k.relu(p.address(), p.size()));
  }

  @Override
  public void maxPool(DeviceVector out, DeviceVector in, Windows windows, int images) {
    pooling(windows, images)
        .split(need("out", out, windows.outSize(images)), windows.outSize(1))
        .split(need("in", in, windows.inSize(images)))
        .withObject(windows)
        .run(kernels, (k, p) -> k.maxPool(p.address(), p.address(), windows(p), p.size()));
  }

  /** Begins a call in pieces of whole images. */
  private static KernelCall pooling(Windows windows, int images) {
    windows.requireUnpadded();
    return KernelCall.overRows(images, windows.imageSize());
  }

  private static Windows windows(Piece p) {
    return p.object(Windows.class);
  }

  @Override
  public void maxPoolBackward(
      DeviceVector dIn,
      DeviceVector dOut,
      DeviceVector out,
      DeviceVector in,
      Windows windows,
      int images) {
    pooling(windows, images)
        .split(need("dIn", dIn, windows.inSize(images)))
        .split(need("dOut", dOut, windows.outSize(images)), windows.outSize(1))
        .split(need("out", out, windows.outSize(images)), windows.outSize(1))
        .split(need("in", in, windows.inSize(images)))
        .withObject(windows)
        .run(
            kernels,
            (k, p) ->
                k.maxPoolBackward(
                    p.address(), p.address(), p.address(), p.address(), windows(p), p.size()));
  }

  @Override
  public void averagePool(DeviceVector out, DeviceVector in, Windows windows, int images) {
    pooling(windows, images)
        .split(need("out", out, windows.outSize(images)), windows.outSize(1))
        .split(need("in", in, windows.inSize(images)))
        .withObject(windows)
        .run(kernels, (k, p) -> k.averagePool(p.address(), p.address(), windows(p), p.size()));
  }

  @Override
  public void averagePoolBackward(
      DeviceVector dIn, DeviceVector dOut, Windows windows, int images) {
    pooling(windows, images)
        .split(need("dIn", dIn, windows.inSize(images)))
        .split(need("dOut", dOut, windows.outSize(images)), windows.outSize(1))
        .withObject(windows)
        .run(
            kernels,
            (k, p) -> k.averagePoolBackward(p.address(), p.address(), windows(p), p.size()));
  }
}
