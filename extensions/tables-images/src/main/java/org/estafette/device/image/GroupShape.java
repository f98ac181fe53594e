package org.estafette.device.image;

import org.estafette.notice.Require;

/**
 * Dimensions of a group norm.
 *
 * @param groups groups of adjacent channels that are normalised together; must divide {@code
 *     channels}
 */
public record GroupShape(int images, int pixels, int channels, int groups) {
  /**
   * @throws IllegalArgumentException if a size is below 1 or {@code groups} does not divide {@code
   *     channels}
   */
  public GroupShape {
    Require.argument(
        images >= 1 && pixels >= 1 && channels >= 1,
        "images=%d, pixels=%d, channels=%d (expected all >= 1)",
        images,
        pixels,
        channels);
    Require.argument(
        groups >= 1 && channels % groups == 0,
        "groups=%d (expected a divisor of channels=%d)",
        groups,
        channels);
  }

  /** Elements of the input and of the output. */
  public long size() {
    return (long) images * pixels * channels;
  }

  /** Elements of each of the two statistics saved for the gradient. */
  public long kept() {
    return (long) images * channels;
  }
}
