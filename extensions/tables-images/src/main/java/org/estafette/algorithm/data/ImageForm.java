package org.estafette.algorithm.data;

import org.apiguardian.api.API;
import org.estafette.notice.Require;

/**
 * Size of an image. Its values are stored in (row, column, channel) order, the layout that {@link
 * org.estafette.device.image.ImageOps} works on.
 *
 * @param height rows
 * @param width columns
 * @param channels values per pixel
 */
@API(status = API.Status.STABLE)
public record ImageForm(int height, int width, int channels) {
  /**
   * @throws IllegalArgumentException if a size is below 1
   */
  public ImageForm {
    Require.argument(
        height >= 1 && width >= 1 && channels >= 1,
        "height=%d, width=%d, channels=%d (expected all >= 1)",
        height,
        width,
        channels);
    Math.multiplyExact(Math.multiplyExact(height, width), channels);
  }

  /** Values per image. */
  public int size() {
    return height * width * channels;
  }

  @Override
  public String toString() {
    return height + "x" + width + "x" + channels;
  }
}
