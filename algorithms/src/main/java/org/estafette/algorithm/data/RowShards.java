package org.estafette.algorithm.data;

import java.util.Arrays;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.random.Permutations;
import org.estafette.notice.Require;

/** The rows of each shard and their order, which is reshuffled for every epoch. */
public final class RowShards {
  private static final long VALIDATION_KEY = CounterRandom.key("validation order");
  private static final long PARTITION_KEY = CounterRandom.key("dealing of rows");

  private final int[][] own;
  private final long seed;

  private RowShards(int[][] own, long seed) {
    this.own = own;
    this.seed = seed;
  }

  /**
   * Assigns rows to shards.
   *
   * @param sources the source of each row, from 0
   * @param partitionSeed decides which shard gets which row
   * @param seed decides the order of the epochs
   * @throws IllegalArgumentException if a shard would be empty
   */
  public static RowShards assign(
      int[] sources, int shards, Partition partition, long partitionSeed, long seed) {
    int rows = sources.length;
    long[] weights = new long[rows];
    long[] hashes = new long[rows];
    long key = CounterRandom.key(PARTITION_KEY, partitionSeed);
    Arrays.fill(weights, 1);
    Arrays.setAll(hashes, row -> CounterRandom.bits(key, row));
    int count = Arrays.stream(sources).max().orElse(-1) + 1;
    int[] shardOf =
        ShardAssigner.assign(partition, weights, hashes, sources, count, shards, 1, partitionSeed);
    return of(shardOf, shards, seed);
  }

  /**
   * A shard for each source.
   *
   * @throws IllegalArgumentException if a shard would be empty
   */
  public static RowShards bySource(int[] sources, long seed) {
    RowShards shards = of(sources, Arrays.stream(sources).max().orElse(0) + 1, seed);
    for (int shard = 0; shard < shards.count(); shard++) {
      Require.argument(shards.size(shard) > 0, "source %s has no rows (expected some)", shard);
    }
    return shards;
  }

  private static RowShards of(int[] shardOf, int shards, long seed) {
    int[][] own = new int[shards][];
    Arrays.setAll(own, shard -> ShardAssigner.itemsOf(shardOf, shard).toArray());
    return new RowShards(own, seed);
  }

  public int count() {
    return own.length;
  }

  /** Rows of a shard. */
  public int size(int shard) {
    return own[shard].length;
  }

  /** The row at a position in a shard's endless sequence of epochs. */
  int row(int shard, long position) {
    int[] rows = own[shard];
    long epochKey = CounterRandom.key(seed, shard, position / rows.length);
    return rows[(int) Permutations.at(epochKey, rows.length, position % rows.length)];
  }

  /** The row with that number among a shard's. */
  public int own(int shard, long index) {
    return own[shard][(int) index];
  }

  /** The number of rows of each class in a shard. */
  int[] classes(int shard, int[] labels) {
    int[] counts = new int[Arrays.stream(labels).max().orElse(-1) + 1];
    for (int row : own[shard]) {
      counts[labels[row]]++;
    }
    return counts;
  }

  /** The row at a position in the fixed order of {@code rows} validation rows. */
  static int validationRow(int rows, long position) {
    return (int) Permutations.at(VALIDATION_KEY, rows, position);
  }
}
