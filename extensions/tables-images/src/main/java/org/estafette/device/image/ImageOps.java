package org.estafette.device.image;

import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.kernel.image.Windows;

/**
 * A device's operations on images. The conventions of {@link Device} apply.
 *
 * <p>Images are stored with the channels innermost: image × row × column × channel (NHWC). A
 * convolution is then a matrix product of windows and filters whose result is already in the layout
 * for the next layer. Weights are filter × row × column × channel; in PyTorch, they are filter ×
 * channel × row × column.
 */
public interface ImageOps {
  static ImageOps of(Device device) {
    return device
        .operations(ImageOps.class)
        .orElseThrow(() ->
            new IllegalArgumentException(
                "device="
                    + device.name()
                    + " has no operations on images (expected one that has, such as cpu)"));
  }

  /** Elements of working space that the convolution and its two gradients need. */
  long convolutionScratch(ConvolutionShape shape);

  /**
   * Convolution as in neural networks (mathematically a cross-correlation), without bias:
   *
   * <pre>
   * out[i, y, x, f] = Σ weight[f, r, c, k]·in[i, y·stride − padding + r, x·stride − padding + c, k]
   * </pre>
   *
   * @param scratch {@link #convolutionScratch} elements
   */
  void convolution(
      DeviceVector out,
      DeviceVector in,
      DeviceVector weight,
      DeviceVector scratch,
      ConvolutionShape shape);

  void convolutionWeightGradient(
      DeviceVector dWeight,
      DeviceVector dOut,
      DeviceVector in,
      DeviceVector scratch,
      ConvolutionShape shape);

  /** Gradient of {@link #convolution} with respect to its input: dIn = …. */
  void convolutionInputGradient(
      DeviceVector dIn,
      DeviceVector dOut,
      DeviceVector weight,
      DeviceVector scratch,
      ConvolutionShape shape);

  /**
   * Group norm (Wu and He, 2018), epsilon 1e-5: out = (in − mean)·rstd·gamma + beta, with mean and
   * biased variance over the pixels and channels of each group of each image.
   *
   * @param mean saved for the gradient, {@link GroupShape#kept} elements
   * @param rstd likewise
   */
  void groupNorm(
      DeviceVector out,
      DeviceVector mean,
      DeviceVector rstd,
      DeviceVector in,
      DeviceVector gamma,
      DeviceVector beta,
      GroupShape shape);

  /**
   * Gradient of {@link #groupNorm}: dGamma += …, dBeta += …, dIn = ….
   *
   * @param dIn may be {@code dOut}
   * @param scratch 2·channels elements
   */
  void groupNormBackward(
      DeviceVector dIn,
      DeviceVector dGamma,
      DeviceVector dBeta,
      DeviceVector dOut,
      DeviceVector in,
      DeviceVector mean,
      DeviceVector rstd,
      DeviceVector gamma,
      DeviceVector scratch,
      GroupShape shape);

  /** x = max(0, x); {@link Device#reluBackward} is its gradient. */
  void relu(DeviceVector x, long count);

  /** out = maximum of each window and channel. */
  void maxPool(DeviceVector out, DeviceVector in, Windows windows, int images);

  /**
   * Gradient of {@link #maxPool}: dIn = dOut at the first maximum of each window, summed where
   * windows overlap, and 0 elsewhere.
   */
  void maxPoolBackward(
      DeviceVector dIn,
      DeviceVector dOut,
      DeviceVector out,
      DeviceVector in,
      Windows windows,
      int images);

  /** out = mean of each window and channel; {@link Windows#whole} for the mean of an image. */
  void averagePool(DeviceVector out, DeviceVector in, Windows windows, int images);

  /** Gradient of {@link #averagePool}: dIn = …. */
  void averagePoolBackward(DeviceVector dIn, DeviceVector dOut, Windows windows, int images);
}
