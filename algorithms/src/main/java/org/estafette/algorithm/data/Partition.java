package org.estafette.algorithm.data;

import org.apiguardian.api.API;
import org.estafette.notice.Require;

/** How training data is assigned to the shards. A source is a JDK module, a folder, a class. */
@API(status = API.Status.STABLE)
public interface Partition {
  /**
   * The shard of each item, 0 … shards − 1. Every node computes it for itself, so it must depend
   * only on the arguments. A shard that is left too small to train on then gets items from the
   * largest.
   *
   * @param seed for random choices
   */
  int[] assign(Items items, int shards, long seed);

  /**
   * The rows, images or pieces of text to assign. The arrays must not be changed.
   *
   * @param weights size of each item: its tokens, or 1 for a row or an image
   * @param sources source of each item, 0 … sourceCount − 1
   * @param order all items, in a random order that depends only on the data and the seed
   */
  record Items(long[] weights, int[] sources, int sourceCount, int[] order) {
    public int count() {
      return weights.length;
    }
  }

  /** All shards get the same distribution: items go to the smallest shard in random order. */
  record Iid() implements Partition {
    @Override
    public int[] assign(Items items, int shards, long seed) {
      return GreedyAssignment.iid(items, shards);
    }
  }

  /**
   * A shard's data comes from as few sources as possible. With more sources than shards the largest
   * are placed first, each on the lightest shard; with fewer, the largest sources are shared by
   * several shards.
   */
  record BySource() implements Partition {
    @Override
    public int[] assign(Items items, int shards, long seed) {
      return GreedyAssignment.bySource(items, shards);
    }
  }

  /**
   * Each source is split over the shards in proportions drawn from a symmetric Dirichlet
   * distribution: nearly iid for α = 100, nearly by source for α = 0.1. A shard that would be empty
   * gets one item from the largest shard.
   *
   * @param alpha concentration, above 0
   */
  record Dirichlet(double alpha) implements Partition {
    /**
     * @throws IllegalArgumentException if {@code alpha} is not above 0 and finite
     */
    public Dirichlet {
      checkAlpha(alpha);
    }

    @Override
    public int[] assign(Items items, int shards, long seed) {
      return DirichletAssignment.splitSources(items, shards, alpha, seed);
    }
  }

  /**
   * Equally large shards, each with its own mixture of sources drawn from a symmetric Dirichlet
   * distribution (Hsu, Qi and Brown, arXiv 1909.06335). Each shard in turn draws a mixture and
   * samples items from it until it is full. Exhausted sources are dropped from later mixtures.
   *
   * @param alpha concentration of each source, above 0: nearly iid for 100, one or two sources per
   *     shard for 0.01
   */
  record BalancedDirichlet(double alpha) implements Partition {
    /**
     * @throws IllegalArgumentException if {@code alpha} is not above 0 and finite
     */
    public BalancedDirichlet {
      checkAlpha(alpha);
    }

    @Override
    public int[] assign(Items items, int shards, long seed) {
      return DirichletAssignment.mixSources(items, shards, alpha, seed);
    }
  }

  private static void checkAlpha(double alpha) {
    Require.argument(
        alpha > 0 && !Double.isInfinite(alpha), "alpha=%s (expected > 0 and finite)", alpha);
  }

  /**
   * A built-in partition, for programs. A run finds its own through {@link PartitionProvider}.
   *
   * @param name iid, by-source, dirichlet or balanced-dirichlet
   * @param alpha used by the last two only
   * @throws IllegalArgumentException if the name is none of these
   */
  static Partition named(String name, double alpha) {
    return switch (name) {
      case "iid" -> new Iid();
      case "by-source" -> new BySource();
      case "dirichlet" -> new Dirichlet(alpha);
      case "balanced-dirichlet" -> new BalancedDirichlet(alpha);
      default ->
          throw new IllegalArgumentException(
              "partition=" + name + " (expected iid, by-source, dirichlet or balanced-dirichlet)");
    };
  }
}
