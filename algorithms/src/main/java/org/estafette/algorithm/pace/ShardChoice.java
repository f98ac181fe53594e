package org.estafette.algorithm.pace;

import java.util.Arrays;
import java.util.List;
import org.apiguardian.api.API;

/** Which shard a worker trains on next. */
@API(status = API.Status.STABLE)
public interface ShardChoice {
  /**
   * The next shard, from 0. The arrays belong to the server and must not be changed.
   *
   * @param slot the worker
   * @param sizes size of each shard
   * @param progress steps taken or assigned on each shard
   * @param uniform a random number in [0, 1), the choice's only randomness
   */
  int choose(int slot, long[] sizes, long[] progress, double uniform);

  /** Each worker stays on the shard of its slot. */
  record Own() implements ShardChoice {
    @Override
    public int choose(int slot, long[] sizes, long[] progress, double uniform) {
      return slot % sizes.length;
    }
  }

  /**
   * All workers take their rounds from the only shard, and the server sees to it that each of its
   * samples enters the model exactly once.
   */
  record Shared() implements ShardChoice {
    @Override
    public int choose(int slot, long[] sizes, long[] progress, double uniform) {
      return 0;
    }
  }

  /**
   * As {@link Shared}, but each worker goes through a long stretch of the samples, so that it needs
   * only a part of the data.
   *
   * @param passSteps the whole steps of a pass over the data
   * @param ends ascending steps from which samples are assigned only once all earlier ones have
   *     been; passes are counted from the latest of them
   * @param entries the steps at which a worker can begin to read without passing over other data,
   *     in ascending order; empty if it can do so anywhere
   */
  record InStretches(long passSteps, List<Long> ends, List<Long> entries) implements ShardChoice {

    @Override
    public int choose(int slot, long[] sizes, long[] progress, double uniform) {
      return 0;
    }
  }

  /** The shard with the least progress; ties are broken at random. */
  record LeastVisited() implements ShardChoice {
    @Override
    public int choose(int slot, long[] sizes, long[] progress, double uniform) {
      long min = Arrays.stream(progress).min().orElseThrow();
      int ties = (int) Arrays.stream(progress).filter(p -> p == min).count();
      int pick = (int) (uniform * ties);
      for (int i = 0; i < progress.length; i++) {
        if (progress[i] == min && pick-- == 0) {
          return i;
        }
      }
      throw new IllegalStateException("uniform=" + uniform + " (expected 0 <= uniform < 1)");
    }
  }

  /** Drawn from {@link #probabilities}: shards that lag behind their share are likelier. */
  record Proportional() implements ShardChoice {
    @Override
    public int choose(int slot, long[] sizes, long[] progress, double uniform) {
      double[] p = probabilities(sizes, progress);
      double sum = 0;
      for (int i = 0; i < p.length; i++) {
        sum += p[i];
        if (uniform < sum) {
          return i;
        }
      }
      // Rounding left the sum a little under 1: the last shard that can be drawn.
      for (int i = p.length - 1; i > 0; i--) {
        if (p[i] > 0) {
          return i;
        }
      }
      return 0;
    }
  }

  /** The shares of the shards' sizes; equal if every shard is empty. */
  private static double[] shares(long[] sizes) {
    double size = Arrays.stream(sizes).sum();
    double[] p = new double[sizes.length];
    for (int i = 0; i < p.length; i++) {
      p[i] = size == 0 ? 1.0 / p.length : sizes[i] / size;
    }
    return p;
  }

  /**
   * p_i ∝ max(|D_i|/Σ|D| − n_i/Σn, 0) (arXiv 2401.09135, eq. 2). In the two cases that the paper
   * leaves open, no progress yet and all shards balanced, the sizes decide.
   */
  static double[] probabilities(long[] sizes, long[] progress) {
    double[] shares = shares(sizes);
    double done = Arrays.stream(progress).sum();
    double[] p = new double[sizes.length];
    double sum = 0;
    for (int i = 0; i < p.length; i++) {
      double lag = done == 0 ? 0 : shares[i] - progress[i] / done;
      p[i] = lag > 1e-12 ? lag : 0;
      sum += p[i];
    }
    for (int i = 0; i < p.length; i++) {
      p[i] = sum == 0 ? shares[i] : p[i] / sum;
    }
    return p;
  }
}
