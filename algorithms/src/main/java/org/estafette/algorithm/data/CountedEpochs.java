package org.estafette.algorithm.data;

/**
 * Batches that go through each shard in epochs, so that a run can be as long as a number of them.
 * The batch size is the one given to {@link Dataset#newBatch}.
 */
public interface CountedEpochs extends BatchSource {
  /** The steps that the first epochs of a shard take. A part of a step counts as one. */
  long stepsOfEpochs(int shard, double epochs, int batchSize);

  /** The fewest first steps of a shard that have that many {@link #tokens}. */
  long stepsOfTokens(int shard, long tokens, int batchSize);

  /** The tokens or rows in the first steps of a shard, without padding. */
  long tokens(int shard, long steps, int batchSize);

  /** Whole steps, at least one. The margin keeps 1.1 epochs of 10 steps from taking 12. */
  static long roundUp(double steps) {
    return Math.max(1, (long) Math.ceil(steps - 1e-6));
  }
}
