package org.estafette.algorithm.data;

import java.util.Arrays;
import java.util.Optional;
import org.estafette.notice.Require;

/**
 * Recognises texts that have too few pieces to deal out to the shards. Such a text is cut into
 * equal consecutive parts instead, one for each shard.
 */
final class SmallText {
  private SmallText() {}

  /**
   * Assigns pieces to shards; see {@link ShardAssigner#assign} for the arrays.
   *
   * @param balanced whether to avoid iid shards of very different sizes, not only empty ones
   * @return the shard of each piece; empty if the text is to be cut into equal parts
   * @throws IllegalArgumentException if not even equal parts hold a sequence each
   */
  static Optional<int[]> assign(
      long[] weights,
      long[] hashes,
      int[] sources,
      int sourceCount,
      TextOptions options,
      boolean balanced) {
    long total = Arrays.stream(weights).sum();
    require(total, options);
    Partition partition = options.partition();
    int shards = options.shards();
    int minimum = options.sequenceLength() + 1;
    boolean iid = partition instanceof Partition.Iid;
    int[] shardOf;
    try {
      shardOf =
          ShardAssigner.assign(
              partition, weights, hashes, sources, sourceCount, shards, minimum, options.seed());
    } catch (IllegalArgumentException tooFewPieces) {
      if (!iid) {
        throw tooFewPieces;
      }
      return Optional.empty();
    }
    long[] sizes = ShardAssigner.totals(weights, shardOf, shards);
    boolean uneven = Arrays.stream(sizes).anyMatch(size -> size < 0.75 * total / sizes.length);
    return iid && balanced && uneven ? Optional.empty() : Optional.of(shardOf);
  }

  /** Where a shard's part begins; for {@code shard = shards}, where the text ends. */
  static long start(long total, int shard, int shards) {
    return total * shard / shards;
  }

  private static void require(long total, TextOptions options) {
    long minimum = (options.sequenceLength() + 1L) * options.shards();
    Require.argument(
        total >= minimum,
        "training text=%d tokens (expected at least %d, a sequence of %d and its last target"
            + " for each of %d shards): use more text, fewer workers or a shorter"
            + " model.context",
        total,
        minimum,
        options.sequenceLength(),
        options.shards());
  }
}
