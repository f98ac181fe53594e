package org.estafette.algorithm.data;

import java.util.Arrays;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.random.RandomStream;

/** The partitions that draw proportions from a symmetric Dirichlet distribution. */
final class DirichletAssignment {
  private static final long MIXTURES_KEY = CounterRandom.key("mixtures of shards");

  private DirichletAssignment() {}

  /** Splits each source over the shards in proportions that are drawn for it. */
  static int[] splitSources(Partition.Items items, int shards, double alpha, long seed) {
    int[] shardOf = new int[items.count()];
    double[] parts = new double[shards];
    long[] totals = ShardAssigner.totals(items.weights(), items.sources(), items.sourceCount());
    for (int source = 0; source < items.sourceCount(); source++) {
      RandomStream random = CounterRandom.stream(CounterRandom.key(seed, source));
      random.nextDirichlet(alpha, parts);
      long total = totals[source];
      int shard = 0;
      double end = parts[0] * total;
      double assigned = 0;
      for (int item : items.order()) {
        if (items.sources()[item] == source) {
          double middle = assigned + items.weights()[item] / 2.0;
          while (middle > end && shard < shards - 1) {
            end += parts[++shard] * total;
          }
          shardOf[item] = shard;
          assigned += items.weights()[item];
        }
      }
    }
    return shardOf;
  }

  /** Each shard in turn draws a mixture of sources and samples from it until it is full. */
  static int[] mixSources(Partition.Items items, int shards, double alpha, long seed) {
    int[] shardOf = new int[items.count()];
    SourceQueues queues = new SourceQueues(items.order(), items.sources(), items.sourceCount());
    double total = Arrays.stream(items.weights()).sum();
    double[] mixture = new double[items.sourceCount()];
    long assigned = 0;
    for (int shard = 0; shard < shards; shard++) {
      RandomStream random = CounterRandom.stream(CounterRandom.key(MIXTURES_KEY, seed, shard));
      random.nextDirichlet(alpha, mixture);
      long end = Math.round(total * (shard + 1) / shards);
      while (assigned < end) {
        int item = queues.take(mixture, random.nextDouble());
        shardOf[item] = shard;
        assigned += items.weights()[item];
      }
    }
    return shardOf;
  }

  /** The items of each source, in the order of assignment. */
  private static final class SourceQueues {
    private final int[][] items;
    private final int[] taken;

    SourceQueues(int[] order, int[] sources, int sourceCount) {
      items = new int[sourceCount][];
      taken = new int[sourceCount];
      for (int s = 0; s < sourceCount; s++) {
        int source = s;
        items[s] = Arrays.stream(order).filter(item -> sources[item] == source).toArray();
      }
    }

    /** The next item of a source drawn by the mixture, from those that have some left. */
    int take(double[] mixture, double uniform) {
      double sum = 0;
      int fullest = 0;
      for (int s = 0; s < items.length; s++) {
        sum += left(s) > 0 ? mixture[s] : 0;
        fullest = left(s) > left(fullest) ? s : fullest;
      }
      // If all remaining sources have weight 0, as with a tiny alpha, take from the fullest.
      int source = fullest;
      double position = uniform * sum;
      for (int s = 0; s < items.length && sum > 0; s++) {
        if (left(s) > 0 && mixture[s] > 0) {
          source = s;
          position -= mixture[s];
          if (position < 0) {
            break;
          }
        }
      }
      return items[source][taken[source]++];
    }

    private int left(int source) {
      return items[source].length - taken[source];
    }
  }
}
