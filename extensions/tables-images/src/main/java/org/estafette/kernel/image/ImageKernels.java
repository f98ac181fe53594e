package org.estafette.kernel.image;

import org.estafette.kernel.RowKernels;

/**
 * The operations on images other than matrix products, on float32 at absolute addresses. Images are
 * stored contiguously in NHWC order (see {@link Windows}). "+=" accumulates; names that start with
 * d are gradients of the loss.
 *
 * <p>There are two deterministic implementations, whose results differ only by rounding. They
 * neither check their arguments nor allocate memory.
 */
public interface ImageKernels {
  static ImageKernels best() {
    return RowKernels.best().equals(RowKernels.scalar()) ? scalar() : new ImageKernelsVector();
  }

  static ImageKernels scalar() {
    return new ImageKernelsScalar();
  }

  /**
   * im2col: copies the windows {@code from} … {@code from + count − 1}, counted over all images,
   * into the rows of a matrix, with zeros for the padding.
   *
   * @param patches count × {@link Windows#windowSize}: (row, column, channel) of the window
   */
  void unfold(long patches, long in, Windows windows, long from, int count);

  /**
   * col2im, the reverse of {@link #unfold}: adds the rows of a matrix to their windows in {@code
   * in}.
   */
  void fold(long in, long patches, Windows windows, long from, int count);

  /** out = maximum of each window and channel; without padding. */
  void maxPool(long out, long in, Windows windows, int images);

  /**
   * Gradient of {@link #maxPool}: each dOut is added to the first maximum of its window. dIn is
   * overwritten.
   */
  void maxPoolBackward(long dIn, long dOut, long out, long in, Windows windows, int images);

  /** out = mean of each window and channel; without padding. */
  void averagePool(long out, long in, Windows windows, int images);

  /** Gradient of {@link #averagePool}; dIn is overwritten. */
  void averagePoolBackward(long dIn, long dOut, Windows windows, int images);

  /**
   * Group norm: out = (in − mean)·rstd·gamma + beta with the mean and biased variance of each group
   * of {@code channels / groups} adjacent channels of an image; epsilon 1e-5.
   *
   * @param mean images × channels, saved for the gradient; repeated for each channel of a group
   * @param rstd images × channels, likewise
   */
  void groupNorm(
      long out,
      long mean,
      long rstd,
      long in,
      long gamma,
      long beta,
      int images,
      int pixels,
      int channels,
      int groups);

  /**
   * Gradient of {@link #groupNorm}: dGamma += …, dBeta += …, dIn = …; dIn may be dOut.
   *
   * @param scratch 2·channels elements
   */
  void groupNormBackward(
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
      int groups);

  /** x = max(0, x). */
  void relu(long x, long count);
}
