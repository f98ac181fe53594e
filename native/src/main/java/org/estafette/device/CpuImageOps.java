package org.estafette.device;

import static org.estafette.device.OperandChecks.inSize;
import static org.estafette.device.OperandChecks.need;
import static org.estafette.device.OperandChecks.outSize;
import static org.estafette.device.OperandChecks.requireUnpadded;

import org.estafette.kernel.Gemm;
import org.estafette.kernel.ImageKernels;
import org.estafette.kernel.OuterKernels;
import org.estafette.kernel.Windows;

/**
 * Operations on images on the CPU. A convolution unfolds as many windows as fit in the L2 cache
 * (im2col), multiplies them with the filters, and continues with the next ones.
 */
final class CpuImageOps implements ImageOps {
  /** Elements of unfolded windows that fit in the L2 cache together with filters and output. */
  private static final int CACHED = 1 << 16;

  private static final OuterKernels FLAT = OuterKernels.best();

  private final Gemm gemm;
  private final ImageKernels kernels;

  CpuImageOps(Gemm gemm, ImageKernels kernels) {
    this.gemm = gemm;
    this.kernels = kernels;
  }

  /** Number of windows to unfold at once. */
  private static int block(ConvolutionShape shape) {
    return (int) Math.clamp(CACHED / shape.windows().windowSize(), 1L, shape.rows());
  }

  @Override
  public long convolutionScratch(ConvolutionShape shape) {
    return shape.windows().isPixels() ? 0 : (long) block(shape) * shape.windows().windowSize();
  }

  @Override
  public void convolution(
      DeviceVector out,
      DeviceVector in,
      DeviceVector weight,
      DeviceVector scratch,
      ConvolutionShape shape) {
    long to = need("out", out, shape.outSize());
    long from = need("in", in, shape.inSize());
    long filters = need("weight", weight, shape.weightSize());
    long patches = need("scratch", scratch, convolutionScratch(shape));
    Windows w = shape.windows();
    int size = w.windowSize();
    int block = block(shape);
    for (long row = 0; row < shape.rows(); row += block) {
      int count = (int) Math.min(block, shape.rows() - row);
      long rows = unfolded(patches, from, w, row, count);
      long at = to + 4L * row * shape.filters();
      gemm.sgemm(
          false,
          true,
          count,
          shape.filters(),
          size,
          1f,
          rows,
          size,
          filters,
          size,
          0f,
          at,
          shape.filters());
    }
  }

  /** Returns the windows as rows of a matrix; for 1×1 windows, that is the input itself. */
  private long unfolded(long patches, long in, Windows w, long row, int count) {
    if (w.isPixels()) {
      return in + 4L * row * w.channels();
    }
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
    long to = need("dWeight", dWeight, shape.weightSize());
    long d = need("dOut", dOut, shape.outSize());
    long from = need("in", in, shape.inSize());
    long patches = need("scratch", scratch, convolutionScratch(shape));
    Windows w = shape.windows();
    int size = w.windowSize();
    int block = block(shape);
    for (long row = 0; row < shape.rows(); row += block) {
      int count = (int) Math.min(block, shape.rows() - row);
      long rows = unfolded(patches, from, w, row, count);
      long at = d + 4L * row * shape.filters();
      gemm.sgemm(
          true,
          false,
          shape.filters(),
          size,
          count,
          1f,
          at,
          shape.filters(),
          rows,
          size,
          1f,
          to,
          size);
    }
  }

  @Override
  public void convolutionInputGradient(
      DeviceVector dIn,
      DeviceVector dOut,
      DeviceVector weight,
      DeviceVector scratch,
      ConvolutionShape shape) {
    long to = need("dIn", dIn, shape.inSize());
    long d = need("dOut", dOut, shape.outSize());
    long filters = need("weight", weight, shape.weightSize());
    long patches = need("scratch", scratch, convolutionScratch(shape));
    Windows w = shape.windows();
    int size = w.windowSize();
    int block = block(shape);
    if (!w.isPixels()) {
      FLAT.fill(to, shape.inSize(), 0);
    }
    for (long row = 0; row < shape.rows(); row += block) {
      int count = (int) Math.min(block, shape.rows() - row);
      long rows = w.isPixels() ? to + 4L * row * size : patches;
      long at = d + 4L * row * shape.filters();
      gemm.sgemm(
          false,
          false,
          count,
          size,
          shape.filters(),
          1f,
          at,
          shape.filters(),
          filters,
          size,
          0f,
          rows,
          size);
      if (!w.isPixels()) {
        kernels.fold(to, patches, w, row, count);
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
    kernels.groupNorm(
        need("out", out, shape.size()),
        need("mean", mean, shape.kept()),
        need("rstd", rstd, shape.kept()),
        need("in", in, shape.size()),
        need("gamma", gamma, shape.channels()),
        need("beta", beta, shape.channels()),
        shape.images(),
        shape.pixels(),
        shape.channels(),
        shape.groups());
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
    kernels.groupNormBackward(
        need("dIn", dIn, shape.size()),
        need("dGamma", dGamma, shape.channels()),
        need("dBeta", dBeta, shape.channels()),
        need("dOut", dOut, shape.size()),
        need("in", in, shape.size()),
        need("mean", mean, shape.kept()),
        need("rstd", rstd, shape.kept()),
        need("gamma", gamma, shape.channels()),
        need("scratch", scratch, 2L * shape.channels()),
        shape.images(),
        shape.pixels(),
        shape.channels(),
        shape.groups());
  }

  @Override
  public void relu(DeviceVector x, long count) {
    kernels.relu(need("x", x, count), count);
  }

  @Override
  public void maxPool(DeviceVector out, DeviceVector in, Windows windows, int images) {
    requireUnpadded(windows);
    kernels.maxPool(
        need("out", out, outSize(windows, images)),
        need("in", in, inSize(windows, images)),
        windows,
        images);
  }

  @Override
  public void maxPoolBackward(
      DeviceVector dIn,
      DeviceVector dOut,
      DeviceVector out,
      DeviceVector in,
      Windows windows,
      int images) {
    requireUnpadded(windows);
    kernels.maxPoolBackward(
        need("dIn", dIn, inSize(windows, images)),
        need("dOut", dOut, outSize(windows, images)),
        need("out", out, outSize(windows, images)),
        need("in", in, inSize(windows, images)),
        windows,
        images);
  }

  @Override
  public void averagePool(DeviceVector out, DeviceVector in, Windows windows, int images) {
    requireUnpadded(windows);
    kernels.averagePool(
        need("out", out, outSize(windows, images)),
        need("in", in, inSize(windows, images)),
        windows,
        images);
  }

  @Override
  public void averagePoolBackward(
      DeviceVector dIn, DeviceVector dOut, Windows windows, int images) {
    requireUnpadded(windows);
    kernels.averagePoolBackward(
        need("dIn", dIn, inSize(windows, images)),
        need("dOut", dOut, outSize(windows, images)),
        windows,
        images);
  }
}
