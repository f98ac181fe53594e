package org.estafette.algorithm.data;

/**
 * A dataset whose steps go through each shard in epochs, so that a run can be as long as a number
 * of them.
 */
public interface CountedEpochs extends Dataset {
  /**
   * The steps, from 0 on, that the first epochs of a shard take. A part of a step counts as one.
   *
   * @param epochs above 0
   * @param batchSize as given to {@link #newBatch}
   */
  long steps(int shard, double epochs, int batchSize);

  /** The tokens or rows in the first steps of a shard, without padding. */
  long tokens(int shard, long steps, int batchSize);

  /** Whole steps, at least one. The margin keeps 1.1 epochs of 10 steps from taking 12. */
  static long roundUp(double steps) {
    return Math.max(1, (long) Math.ceil(steps - 1e-6));
  }
}
