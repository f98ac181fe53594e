package org.estafette.kernel.image;

import org.estafette.notice.Texts;

/**
 * Sliding windows over images, for convolutions and pooling. Images are height × width × channels
 * with the channels innermost (NHWC), so that the rows of a window, and the channels of a pixel,
 * are contiguous in memory.
 *
 * <p>Window (y, x) begins at row y·stride − padding, column x·stride − padding. Windows that would
 * extend past the padding are omitted, as in PyTorch.
 *
 * @param height rows of an image
 * @param width columns of an image
 * @param channels channels of an image
 * @param windowHeight rows of a window
 * @param windowWidth columns of a window
 * @param stride distance between windows in pixels
 * @param padding rows and columns of zeros on each side of the image; less than the window's size
 */
public record Windows(
    int height,
    int width,
    int channels,
    int windowHeight,
    int windowWidth,
    int stride,
    int padding) {
  /**
   * @throws IllegalArgumentException if a size is out of range or no window fits
   */
  public Windows {
    if (height < 1 || width < 1 || channels < 1) {
      throw new IllegalArgumentException(
          Texts.format(
              "height=%d, width=%d, channels=%d (expected all >= 1)", height, width, channels));
    }
    if (stride < 1 || padding < 0 || padding >= Math.min(windowHeight, windowWidth)) {
      throw new IllegalArgumentException(
          Texts.format(
              "window=%dx%d, stride=%d, padding=%d (expected stride >= 1, 0 <= padding < window)",
              windowHeight, windowWidth, stride, padding));
    }
    if (windowHeight > height + 2 * padding || windowWidth > width + 2 * padding) {
      throw new IllegalArgumentException(
          Texts.format(
              "window=%dx%d (expected at most the image with its padding, %dx%d)",
              windowHeight, windowWidth, height + 2 * padding, width + 2 * padding));
    }
    Math.multiplyExact(Math.multiplyExact(height, width), channels);
    Math.multiplyExact(Math.multiplyExact(windowHeight, windowWidth), channels);
  }

  /** A single window over the whole image, for global pooling. */
  public static Windows whole(int height, int width, int channels) {
    return new Windows(height, width, channels, height, width, 1, 0);
  }

  /** Adjacent square windows without padding, for pooling. */
  public static Windows tiles(int height, int width, int channels, int size) {
    return new Windows(height, width, channels, size, size, size, 0);
  }

  public int outHeight() {
    return (height + 2 * padding - windowHeight) / stride + 1;
  }

  public int outWidth() {
    return (width + 2 * padding - windowWidth) / stride + 1;
  }

  /** Windows per image. */
  public int count() {
    return outHeight() * outWidth();
  }

  public int imageSize() {
    return height * width * channels;
  }

  public int windowSize() {
    return windowHeight * windowWidth * channels;
  }

  /** Whether the windows are exactly the pixels in order, so that no unfolding is needed. */
  public boolean isPixels() {
    return windowHeight == 1 && windowWidth == 1 && stride == 1 && padding == 0;
  }

  public long inSize(int images) {
    return (long) images * imageSize();
  }

  public long outSize(int images) {
    return (long) images * count() * channels;
  }

  /** Rejects padding, which pooling does not support. */
  public void requireUnpadded() {
    if (padding != 0) {
      throw new IllegalArgumentException("pooling with padding=" + padding + " (expected 0)");
    }
  }
}
