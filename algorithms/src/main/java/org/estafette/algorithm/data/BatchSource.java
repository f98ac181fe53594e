package org.estafette.algorithm.data;

/** Where a trainer gets its batches. */
@FunctionalInterface
public interface BatchSource {
  /** Fills a batch as {@link Dataset#fill} does. */
  void fill(Batch batch, int shard, long step);

  /**
   * The steps of shard 0, dealt in turn to that many shards. However many there are, their first
   * steps together are the first steps of the data.
   */
  default BatchSource dealtTo(int shards) {
    return (batch, shard, step) -> fill(batch, 0, step * shards + shard);
  }
}
