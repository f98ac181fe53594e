package org.estafette.algorithm.data;

import java.util.Comparator;
import java.util.stream.IntStream;
import org.estafette.notice.Require;
import org.estafette.notice.Texts;

/** Applies a {@link Partition} to weighted items, and makes sure that no shard is too small. */
final class ShardAssigner {
  private ShardAssigner() {}

  /**
   * @param weights weight of each item
   * @param hashes a random number of each item: the order of assignment
   * @param sources source of each item, 0 … sourceCount − 1
   * @param minimum minimum total weight of a shard
   * @return the shard of each item
   * @throws IllegalArgumentException if there is too little for the minimum
   */
  static int[] assign(
      Partition partition,
      long[] weights,
      long[] hashes,
      int[] sources,
      int sourceCount,
      int shards,
      long minimum,
      long seed) {
    Require.argument(shards >= 1, "shards=%s (expected >= 1)", shards);
    int[] order =
        IntStream.range(0, weights.length)
            .boxed()
            .sorted(Comparator.<Integer>comparingLong(i -> hashes[i]).thenComparingInt(i -> i))
            .mapToInt(i -> i)
            .toArray();
    Partition.Items items = new Partition.Items(weights, sources, sourceCount, order);
    int[] shardOf = partition.assign(items, shards, seed);
    check(partition, shardOf, items.count(), shards);
    fillUp(items, shardOf, shards, minimum);
    return shardOf;
  }

  /** The items of a shard, in ascending order. */
  static IntStream itemsOf(int[] shardOf, int shard) {
    return IntStream.range(0, shardOf.length).filter(item -> shardOf[item] == shard);
  }

  /** The weight of each group of items, such as a shard or a source. */
  static long[] totals(long[] weights, int[] groupOf, int groups) {
    long[] totals = new long[groups];
    for (int i = 0; i < weights.length; i++) {
      totals[groupOf[i]] += weights[i];
    }
    return totals;
  }

  /** The partition may be a user's. */
  private static void check(Partition partition, int[] shardOf, int items, int shards) {
    String name = "partition " + partition.getClass().getName();
    Require.argument(
        shardOf.length == items, "%s assigned %s items (expected %s)", name, shardOf.length, items);
    for (int shard : shardOf) {
      if (shard < 0 || shard >= shards) {
        throw new IllegalArgumentException(
            name + " chose shard " + shard + " (expected 0 … " + (shards - 1) + ")");
      }
    }
  }

  /** Moves items from the heaviest shard to those below the minimum. */
  private static void fillUp(Partition.Items items, int[] shardOf, int shards, long minimum) {
    long[] weights = items.weights();
    long[] loads = totals(weights, shardOf, shards);
    for (int shard = 0; shard < shards; shard++) {
      while (loads[shard] < minimum) {
        int heaviest = 0;
        for (int s = 1; s < shards; s++) {
          heaviest = loads[s] > loads[heaviest] ? s : heaviest;
        }
        int item = spare(items, shardOf, heaviest, loads[heaviest] - minimum);
        if (item < 0 || heaviest == shard) {
          throw new IllegalArgumentException(
              Texts.format(
                  "shard %s of %s would have %s tokens (expected at least %s): use fewer shards or"
                      + " more data",
                  shard, shards, loads[shard], minimum));
        }
        shardOf[item] = shard;
        loads[heaviest] -= weights[item];
        loads[shard] += weights[item];
      }
    }
  }

  /** The last assigned item of a shard that weighs at most {@code limit}; −1 if there is none. */
  private static int spare(Partition.Items items, int[] shardOf, int shard, long limit) {
    for (int i = items.count() - 1; i >= 0; i--) {
      int item = items.order()[i];
      if (shardOf[item] == shard && items.weights()[item] > 0 && items.weights()[item] <= limit) {
        return item;
      }
    }
    return -1;
  }
}
