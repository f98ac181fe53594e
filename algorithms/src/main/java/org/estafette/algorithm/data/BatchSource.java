package org.estafette.algorithm.data;

/** Where a trainer gets its batches. */
@FunctionalInterface
public interface BatchSource {
  /**
   * Fills a batch as {@link Dataset#fill} does. {@link SampleBatches} also fills parts of steps.
   */
  void fill(Batch batch, int shard, long step);
}
