package org.estafette.algorithm.data;

import org.apiguardian.api.API;

/**
 * A dataset of images, as image models require. Batches are {@link Batch.Rows} with the pixel
 * values as features, laid out as {@link #form} says, so that models for plain rows can be trained
 * on images too.
 */
@API(status = API.Status.STABLE)
public interface Images extends KnownClasses {
  /** Size of every image. */
  ImageForm form();

  /** Limits the features of a changed batch to the range of the pixels, if they have one. */
  default void clamp(Batch.Rows batch) {}
}
