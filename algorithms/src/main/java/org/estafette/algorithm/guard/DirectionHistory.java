package org.estafette.algorithm.guard;

import java.util.Arrays;
import org.estafette.memory.ReadableVector;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the recent direction of each worker's pushes and compares it with the others'.
 *
 * <p>A single push is mostly noise, so each worker has an exponential moving average of its
 * normalized pushes. With these averages normalized to e_j, two numbers describe a worker k and the
 * n others:
 *
 * <ul>
 *   <li>the cosine of e_k with Σ_j e_j: negative if k opposes the others;
 *   <li>the agreement of the others, their mean pairwise cosine.
 * </ul>
 *
 * <p>The agreement prevents false alarms. When the pushes sum to about 0, as at the end of a run,
 * any worker may oppose the sum, but the others do not agree. Nor do they if an honest worker
 * opposes a sum that includes a faulty one.
 *
 * <p>The sum of the e_j is maintained incrementally, so a push costs a few passes over the sample
 * regardless of the number of workers. Only a worker that opposes the others is compared with each
 * of them ({@link #nearest}): two aligned workers may simply have similar data.
 */
final class DirectionHistory {
  /** Weight of the newest push. */
  private static final double NEWEST_WEIGHT = 1.0 / 16;

  /** Pushes needed before a worker's mean is meaningful. */
  static final int MIN_PUSHES = 8;

  private final CoordinateSample sample;
  private final double[] push;
  private final double[] sum;

  /** By slot; null for a worker that has not pushed. */
  private @Nullable Mean[] means = new Mean[8];

  private int summed;
  private double cosine = Double.NaN;
  private double agreement = Double.NaN;

  /** One worker's running mean. */
  private static final class Mean {
    final float[] values;
    double length;
    int pushes;

    Mean(int size) {
      values = new float[size];
    }

    boolean ready() {
      return pushes >= MIN_PUSHES && length > 0;
    }
  }

  DirectionHistory(long length, long seed) {
    sample = CoordinateSample.ofDirections(length, seed);
    push = new double[sample.size()];
    sum = new double[sample.size()];
  }

  /**
   * Records a worker's push, which must be finite.
   *
   * @return whether {@link #cosine} and {@link #agreement} are known now
   */
  boolean add(int slot, ReadableVector delta) {
    cosine = Double.NaN;
    agreement = Double.NaN;
    double norm = sample.read(delta, push);
    if (!(norm > 0) || !Double.isFinite(norm)) {
      return false; // A push without a usable norm has no direction.
    }
    Mean mean = find(slot);
    if (mean == null) {
      mean = new Mean(sample.size());
      if (slot >= means.length) {
        means = Arrays.copyOf(means, Math.max(slot + 1, 2 * means.length));
      }
      means[slot] = mean;
    }
    removeFromSum(mean);
    double rate = Math.max(NEWEST_WEIGHT, 1.0 / ++mean.pushes);
    double unit = rate / norm;
    double squared = 0;
    float[] values = mean.values;
    for (int i = 0; i < values.length; i++) {
      values[i] = (float) ((1 - rate) * values[i] + unit * push[i]);
      squared += (double) values[i] * values[i];
    }
    mean.length = Math.sqrt(squared);
    if (!mean.ready()) {
      return false;
    }
    addToSum(mean);
    return !Double.isNaN(cosine);
  }

  private @Nullable Mean find(int slot) {
    return slot < means.length ? means[slot] : null;
  }

  /** Adds a mean to the sum and measures its alignment with the rest. */
  private void addToSum(Mean mean) {
    double along = 0;
    double squared = 0;
    for (int i = 0; i < sum.length; i++) {
      double e = mean.values[i] / mean.length;
      along += e * sum[i];
      squared += sum[i] * sum[i];
      sum[i] += e;
    }
    summed++;
    if (others() >= 2) {
      cosine = squared > 0 ? along / Math.sqrt(squared) : 0;
      agreement = (squared - others()) / (2 * pairs());
    }
  }

  private void removeFromSum(Mean mean) {
    if (mean.ready()) {
      for (int i = 0; i < sum.length; i++) {
        sum[i] -= mean.values[i] / mean.length;
      }
      summed--;
    }
  }

  /** Forgets a worker that no longer takes part. */
  void forget(int slot) {
    Mean mean = find(slot);
    if (mean != null) {
      removeFromSum(mean);
      means[slot] = null;
    }
  }

  /**
   * The largest cosine between a worker and any other; −1 if there is none. Expensive: one pass
   * over the sample per worker.
   */
  double nearest(int slot) {
    Mean own = find(slot);
    double nearest = -1;
    for (Mean other : means) {
      if (own != null && other != null && other != own && own.ready() && other.ready()) {
        double product = 0;
        for (int i = 0; i < sum.length; i++) {
          product += (double) own.values[i] * other.values[i];
        }
        nearest = Math.max(nearest, product / (own.length * other.length));
      }
    }
    return nearest;
  }

  /** Sums the normalized means of all other workers, however few pushes they have. */
  void sumOfOthers(int slot, double[] into) {
    Arrays.fill(into, 0);
    for (int other = 0; other < means.length; other++) {
      Mean mean = means[other];
      if (other != slot && mean != null && mean.length > 0) {
        for (int i = 0; i < into.length; i++) {
          into[i] += mean.values[i] / mean.length;
        }
      }
    }
  }

  CoordinateSample sample() {
    return sample;
  }

  /** Workers besides the one that pushed last. */
  int others() {
    return summed - 1;
  }

  /** Standard error of the cosine of two unrelated directions. */
  double error() {
    return 1 / Math.sqrt(sum.length);
  }

  /** Number of pairs over which the agreement is averaged. */
  double pairs() {
    return others() * (others() - 1) / 2.0;
  }

  /** Cosine between the last sender and the sum of the others; NaN with fewer than two. */
  double cosine() {
    return cosine;
  }

  /** Mean pairwise cosine of the others; NaN with fewer than two. */
  double agreement() {
    return agreement;
  }
}
