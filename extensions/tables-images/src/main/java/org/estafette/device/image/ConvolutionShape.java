package org.estafette.device.image;

import org.estafette.kernel.image.Windows;
import org.estafette.notice.Require;

/**
 * Dimensions of a convolution.
 *
 * @param windows dimensions of the input images and the sliding windows
 * @param filters number of filters: output channels
 */
public record ConvolutionShape(int images, Windows windows, int filters) {
  /**
   * @throws IllegalArgumentException if a size is below 1
   */
  public ConvolutionShape {
    Require.argument(
        images >= 1 && filters >= 1, "images=%d, filters=%d (expected both >= 1)", images, filters);
  }

  /** Output pixels of the whole batch, which are the rows of the matrix product. */
  public long rows() {
    return (long) images * windows.count();
  }

  public long inSize() {
    return (long) images * windows.imageSize();
  }

  public long outSize() {
    return rows() * filters;
  }

  /** Elements of the weight: filters × window rows × window columns × channels. */
  public long weightSize() {
    return (long) filters * windows.windowSize();
  }
}
