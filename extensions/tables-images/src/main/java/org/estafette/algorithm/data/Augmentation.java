package org.estafette.algorithm.data;

import org.estafette.algorithm.random.CounterRandom;
import org.estafette.notice.Require;

/**
 * Random label-preserving transformations of training images: a horizontal flip with probability ½,
 * and a shift by up to {@code shift} pixels in each direction with black padding (torchvision's
 * RandomCrop with that padding, and RandomHorizontalFlip).
 *
 * @param flip whether images are flipped
 * @param shift maximum shift in pixels; 0 for none
 */
public record Augmentation(boolean flip, int shift) {
  public static final Augmentation NONE = new Augmentation(false, 0);

  /** The standard augmentation for CIFAR-10. */
  public static final Augmentation FLIP_AND_CROP = new Augmentation(true, 4);

  /**
   * @throws IllegalArgumentException if {@code shift} is negative
   */
  public Augmentation {
    Require.argument(shift >= 0, "shift=%s (expected >= 0)", shift);
  }

  boolean flips(long key) {
    return flip && CounterRandom.bits(key, 0) < 0;
  }

  int down(long key) {
    return offset(key, 1);
  }

  int right(long key) {
    return offset(key, 2);
  }

  private int offset(long key, int counter) {
    return shift == 0 ? 0 : (int) CounterRandom.below(key, counter, 2L * shift + 1) - shift;
  }
}
