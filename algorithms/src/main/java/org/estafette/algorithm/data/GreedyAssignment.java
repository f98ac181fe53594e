package org.estafette.algorithm.data;

import java.util.Arrays;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.stream.IntStream;

/** The partitions that give each item, or each source, to the shard that is lightest so far. */
final class GreedyAssignment {
  private GreedyAssignment() {}

  static int[] iid(Partition.Items items, int shards) {
    int[] shardOf = new int[items.count()];
    toLightest(items, IntStream.range(0, shards).toArray(), -1, shardOf);
    return shardOf;
  }

  /** Assigns the items of one source, or of all for −1, to the lightest of the given shards. */
  private static void toLightest(Partition.Items items, int[] among, int source, int[] shardOf) {
    Loads loads = new Loads(among);
    for (int item : items.order()) {
      if (source < 0 || items.sources()[item] == source) {
        shardOf[item] = loads.addToLightest(items.weights()[item]);
      }
    }
  }

  static int[] bySource(Partition.Items items, int shards) {
    int[] shardOf = new int[items.count()];
    long[] sizes = ShardAssigner.totals(items.weights(), items.sources(), items.sourceCount());
    int[] largestFirst =
        IntStream.range(0, items.sourceCount())
            .boxed()
            .sorted(Comparator.<Integer>comparingLong(s -> -sizes[s]).thenComparingInt(s -> s))
            .mapToInt(s -> s)
            .toArray();
    if (items.sourceCount() >= shards) {
      Loads loads = new Loads(IntStream.range(0, shards).toArray());
      int[] shardOfSource = new int[items.sourceCount()];
      for (int source : largestFirst) {
        shardOfSource[source] = loads.addToLightest(sizes[source]);
      }
      Arrays.setAll(shardOf, i -> shardOfSource[items.sources()[i]]);
    } else {
      int[] shares = shares(sizes, largestFirst, shards);
      int next = 0;
      for (int source : largestFirst) {
        toLightest(items, IntStream.range(next, next + shares[source]).toArray(), source, shardOf);
        next += shares[source];
      }
    }
    return shardOf;
  }

  /** How many shards each source is spread over: one at least, the rest by size (d'Hondt). */
  private static int[] shares(long[] sizes, int[] largestFirst, int shards) {
    int[] shares = new int[sizes.length];
    Arrays.fill(shares, 1);
    for (int given = sizes.length; given < shards; given++) {
      int best = largestFirst[0];
      for (int source : largestFirst) {
        if ((double) sizes[source] / (shares[source] + 1)
            > (double) sizes[best] / (shares[best] + 1)) {
          best = source;
        }
      }
      shares[best]++;
    }
    return shares;
  }

  /** Shards by load; ties go to the lower index. */
  private static final class Loads {
    private record Load(long weight, int shard) {}

    private final PriorityQueue<Load> queue =
        new PriorityQueue<>(Comparator.comparingLong(Load::weight).thenComparingInt(Load::shard));

    Loads(int[] among) {
      for (int shard : among) {
        queue.add(new Load(0, shard));
      }
    }

    int addToLightest(long weight) {
      Load lightest = queue.remove();
      queue.add(new Load(lightest.weight() + weight, lightest.shard()));
      return lightest.shard();
    }
  }
}
