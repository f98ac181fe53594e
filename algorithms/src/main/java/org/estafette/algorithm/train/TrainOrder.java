package org.estafette.algorithm.train;

import org.estafette.notice.Require;

/**
 * The work of one round.
 *
 * @param steps local steps H
 * @param shardStep where the round starts in that shard: the steps taken on it before or, after
 *     parts of steps, a number of {@code StepNumbers}
 * @param scheduleStep position of the first local step in the learning-rate schedule
 * @param scheduleStride how far one local step advances the schedule
 * @param phase for rounds of several exchanges: what the server has sent, see {@link RoundStages};
 *     otherwise 0
 * @param share of a batch that each step takes, if the trainer can divide steps; usually 1. A step
 *     begins at the sample after the last one of the step before
 */
public record TrainOrder(
    int steps,
    int shard,
    long shardStep,
    double scheduleStep,
    double scheduleStride,
    int phase,
    double share) {

  /** A whole round, or the first exchange of one. */
  public TrainOrder(
      int steps, int shard, long shardStep, double scheduleStep, double scheduleStride) {
    this(steps, shard, shardStep, scheduleStep, scheduleStride, 0, 1);
  }

  /** The position of one of its steps in the learning-rate schedule, where the first is step 0. */
  double scheduleStep(double step) {
    return scheduleStep + step * scheduleStride;
  }

  public TrainOrder atPhase(int other) {
    return new TrainOrder(steps, shard, shardStep, scheduleStep, scheduleStride, other, share);
  }

  /** The same work from that step of the shard on. */
  public TrainOrder from(long step) {
    return new TrainOrder(steps, shard, step, scheduleStep, scheduleStride, phase, share);
  }

  public TrainOrder withShare(double other) {
    return new TrainOrder(steps, shard, shardStep, scheduleStep, scheduleStride, phase, other);
  }

  public TrainOrder {
    share = share > 0 && share < 1 ? share : 1; // Any other value stands for whole batches.

    Require.argument(steps >= 1, "steps=%s (expected >= 1)", steps);
    Require.argument(phase >= 0, "phase=%s (expected >= 0)", phase);
  }
}
