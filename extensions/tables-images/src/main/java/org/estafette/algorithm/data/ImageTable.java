package org.estafette.algorithm.data;

import org.estafette.notice.Require;
import org.estafette.notice.Texts;

/**
 * Images as bytes, 0 … 255, each with a class: a quarter of the memory that floats would take. The
 * arrays are neither copied nor modified.
 *
 * @param pixels the images in sequence, each laid out as {@link ImageForm} describes
 * @param labels a class for each image, from 0
 */
public record ImageTable(ImageForm form, byte[] pixels, int[] labels) {
  /**
   * @throws IllegalArgumentException if the lengths do not fit
   */
  public ImageTable {
    Require.argument(
        labels.length >= 1 && pixels.length == (long) form.size() * labels.length,
        "pixels=%d, labels=%d (expected pixels = %d * labels, labels >= 1)",
        pixels.length,
        labels.length,
        form.size());
  }

  public int rows() {
    return labels.length;
  }

  /**
   * An empty table.
   *
   * @throws IllegalArgumentException if it would not fit one array
   */
  public static ImageTable empty(ImageForm form, int rows) {
    long size = (long) rows * form.size();
    if (size > Integer.MAX_VALUE - 8) {
      throw new IllegalArgumentException(
          Texts.format(
              "%d images of %s are %d bytes (expected at most %d)",
              rows, form, size, Integer.MAX_VALUE - 8));
    }
    HeapRoom.check(rows, size);
    return new ImageTable(form, new byte[(int) size], new int[rows]);
  }
}
