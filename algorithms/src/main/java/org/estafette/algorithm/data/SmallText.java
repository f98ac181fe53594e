package org.estafette.algorithm.data;

import java.util.Arrays;
import java.util.Optional;
import java.util.function.Supplier;
import org.estafette.notice.Require;

/**
 * Recognises texts that have too few pieces to deal out to the shards. Such a text is cut into
 * equal consecutive parts instead, one for each shard.
 */
final class SmallText {
  private SmallText() {}

  /**
   * Assigns pieces to shards.
   *
   * @param weights tokens of each piece
   * @param balanced whether to avoid iid shards of very different sizes, not only empty ones
   * @param assignment gives the shard of each piece, or throws if a shard would be too small
   * @return the shard of each piece; empty if the text is to be cut into equal parts
   * @throws IllegalArgumentException if not even equal parts hold a sequence each
   */
  static Optional<int[]> assign(
      long[] weights, TextOptions options, boolean balanced, Supplier<int[]> assignment) {
    long total = Arrays.stream(weights).sum();
    require(total, options);
    if (!(options.partition() instanceof Partition.Iid)) {
      return Optional.of(assignment.get());
    }
    int[] shardOf;
    try {
      shardOf = assignment.get();
    } catch (IllegalArgumentException tooFewPieces) {
      return Optional.empty();
    }
    long[] sizes = new long[options.shards()];
    for (int i = 0; i < weights.length; i++) {
      sizes[shardOf[i]] += weights[i];
    }
    boolean uneven = Arrays.stream(sizes).anyMatch(size -> size < 0.75 * total / sizes.length);
    return balanced && uneven ? Optional.empty() : Optional.of(shardOf);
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
