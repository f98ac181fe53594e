package org.estafette.training.process;

import static org.estafette.algorithm.scheduler.Constants.MOST_WEIGHT;

import org.estafette.algorithm.train.TrainOrder;

/**
 * The factor on the change that a round has made to a script's buffers.
 *
 * <p>Weights by agreement may add up to more than 1, because the workers' gradients differ. Running
 * statistics, however, all move towards the same values, and would overshoot them. With this
 * factor, their weights add up to 1 at most.
 */
public enum BufferDamping {
  /** For weights that average the updates. */
  NONE,

  /**
   * The root of the worker's share of all steps, which is 1 / stride. The squares of these factors
   * add up to 1 and those of the weights to no more, so their products add up to 1 at most.
   */
  BY_STRIDE,

  /** For schedules of each shard, whose stride says nothing about the other workers. */
  FOR_ANY_CROWD;

  double factor(TrainOrder order) {
    return switch (this) {
      case NONE -> 1;
      case BY_STRIDE -> 1 / Math.sqrt(Math.max(1, order.scheduleStride()));
      case FOR_ANY_CROWD -> 1 / MOST_WEIGHT;
    };
  }
}
