package org.estafette.algorithm.data;

import org.apiguardian.api.API;

/**
 * The order in which an epoch goes through the samples of a shard: its examples, windows of text,
 * rows or images. {@code estafette.data.order} selects it.
 */
@API(status = API.Status.STABLE)
@FunctionalInterface
public interface DataOrder {
  /**
   * Arranges a shard's samples. Every node does so for itself, so the result must depend only on
   * the arguments.
   *
   * @param seed for random choices; it differs from shard to shard
   */
  Arrangement arrange(Samples samples, long seed);

  /** Whether it goes by the samples' lengths, and so is refused for data that has only one. */
  default boolean comparesLengths() {
    return false;
  }

  /** The samples of a shard, numbered from 0 as they stand in the data. */
  interface Samples {
    /** Their number; at least 1. */
    long count();

    /** The tokens of a sample; 1 for a row or an image. */
    int length(long sample);

    /** A new batch that holds only this sample, for orders that judge samples by their content. */
    Batch read(long sample);
  }

  /** The samples of all epochs. Immutable and thread-safe. */
  @FunctionalInterface
  interface Arrangement {
    /**
     * The sample at a position. An epoch has every sample once, unless the order is a curriculum
     * that holds some back and repeats others.
     *
     * @param position 0 … count − 1
     */
    long sample(long epoch, long position);
  }
}
