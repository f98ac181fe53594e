package org.estafette.kernel.image;

import org.estafette.kernel.ComputeThreads;
import org.estafette.kernel.KernelCall;

/**
 * {@link ImageKernels} on the {@link ComputeThreads}, in pieces of whole images. Unfolding and
 * folding stay on the calling thread, because they are parts of larger pieces.
 */
public record ParallelImageKernels(ImageKernels kernels) implements ImageKernels {
  @Override
  public void unfold(long patches, long in, Windows windows, long from, int count) {
    kernels.unfold(patches, in, windows, from, count);
  }

  @Override
  public void fold(long in, long patches, Windows windows, long from, int count) {
    kernels.fold(in, patches, windows, from, count);
  }

  @Override
  public void maxPool(long out, long in, Windows windows, int images) {
    KernelCall.overRows(images, windows.imageSize())
        .split(out, outSize(windows))
        .split(in)
        .withObject(windows)
        .run(
            kernels,
            (k, p) -> k.maxPool(p.address(), p.address(), p.object(Windows.class), p.size()));
  }

  @Override
  public void maxPoolBackward(long dIn, long dOut, long out, long in, Windows windows, int images) {
    KernelCall.overRows(images, windows.imageSize())
        .split(dIn)
        .split(dOut, outSize(windows))
        .split(out, outSize(windows))
        .split(in)
        .withObject(windows)
        .run(
            kernels,
            (k, p) ->
                k.maxPoolBackward(
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.object(Windows.class),
                    p.size()));
  }

  @Override
  public void averagePool(long out, long in, Windows windows, int images) {
    KernelCall.overRows(images, windows.imageSize())
        .split(out, outSize(windows))
        .split(in)
        .withObject(windows)
        .run(
            kernels,
            (k, p) -> k.averagePool(p.address(), p.address(), p.object(Windows.class), p.size()));
  }

  @Override
  public void averagePoolBackward(long dIn, long dOut, Windows windows, int images) {
    KernelCall.overRows(images, windows.imageSize())
        .split(dIn)
        .split(dOut, outSize(windows))
        .withObject(windows)
        .run(
            kernels,
            (k, p) ->
                k.averagePoolBackward(p.address(), p.address(), p.object(Windows.class), p.size()));
  }

  private static long outSize(Windows windows) {
    return (long) windows.count() * windows.channels();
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
    KernelCall.overRows(images, pixels * channels)
        .split(out)
        .split(mean, channels)
        .split(rstd, channels)
        .split(in)
        .with(gamma)
        .with(beta)
        .with(pixels)
        .with(channels)
        .with(groups)
        .run(
            kernels,
            (k, p) ->
                k.groupNorm(
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.size(),
                    p.integer(),
                    p.integer(),
                    p.integer()));
  }

  /** Uses the working space of each thread instead of {@code scratch}. */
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
    KernelCall.overRows(images, pixels * channels)
        .split(dIn)
        .summed(dGamma, channels)
        .summed(dBeta, channels)
        .split(dOut)
        .split(in)
        .split(mean, channels)
        .split(rstd, channels)
        .with(gamma)
        .with(2L * channels)
        .with(pixels)
        .with(channels)
        .with(groups)
        .run(
            kernels,
            (k, p) ->
                k.groupNormBackward(
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.scratch(p.longValue()),
                    p.size(),
                    p.integer(),
                    p.integer(),
                    p.integer()));
  }

  @Override
  public void relu(long x, long count) {
    KernelCall.overElements(count).split(x).run(kernels, (k, p) -> k.relu(p.address(), p.size()));
  }
}
