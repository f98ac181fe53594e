package org.estafette.algorithm.scheduler;

import org.estafette.algorithm.train.TrainOrder;
import org.jspecify.annotations.Nullable;

/**
 * A worker's round, as a server has assigned it.
 *
 * @param share see {@link TrainOrder#share}
 * @param start where the steps begin in the shard
 * @param stride the steps that all workers were expected to take for each of these
 * @param rate the mean learning rate; NaN if the size of the push need not follow it
 * @param doneBefore the steps that were in the model at the assignment
 * @param assignedAt when the round was first sent
 * @param prefetched whether it was assigned together with the previous round
 * @param overlaps whether the worker's rounds overlap its exchanges from this one on
 * @param fixedOrder the order to repeat if the worker asks again; null if the round may then move
 *     to the schedule's current position
 */
public record Round(
    int steps,
    double share,
    int shard,
    long start,
    double stride,
    double rate,
    long doneBefore,
    double assignedAt,
    boolean prefetched,
    boolean overlaps,
    @Nullable TrainOrder fixedOrder) {
  /** The shard of a worker that has had no round. */
  public static final int NO_SHARD = -1;

  /** Stands for the latest round of a worker that has had none. */
  public static final Round NONE =
      new Round(0, 1, NO_SHARD, 0, 1, Double.NaN, 0, 0, false, false, null);

  public Work work() {
    return new Work(steps, share);
  }

  /** This round, if the size of its push need not follow the learning rate. */
  public Round withoutRate() {
    return with(Double.NaN, doneBefore);
  }

  /** This round, after so many steps were taken out of the model's count. */
  public Round afterWithdrawal(long withdrawn) {
    return with(rate, doneBefore - withdrawn);
  }

  private Round with(double meanRate, long done) {
    return new Round(
        steps,
        share,
        shard,
        start,
        stride,
        meanRate,
        done,
        assignedAt,
        prefetched,
        overlaps,
        fixedOrder);
  }
}
