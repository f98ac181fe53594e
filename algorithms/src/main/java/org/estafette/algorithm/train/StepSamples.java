package org.estafette.algorithm.train;

import org.estafette.algorithm.data.SampleBatches;
import org.estafette.algorithm.data.StepNumbers;

/**
 * The consecutive samples on which one step is taken. {@link SampleBatches} says how the samples of
 * a shard are numbered.
 *
 * @param first the number of the first one in its shard
 */
public record StepSamples(int shard, long first, int count) {
  /**
   * The samples of an order's first step. Each further step takes as many of the next ones.
   *
   * @param batchSize the samples of a whole step
   */
  public static StepSamples firstOf(TrainOrder order, int batchSize) {
    return new StepSamples(
        order.shard(),
        StepNumbers.firstSample(order.shardStep(), batchSize),
        Math.clamp(Math.round(order.share() * batchSize), 1, batchSize));
  }

  /** The first sample of the step that comes so many steps later. */
  public long firstAfter(int steps) {
    return first + (long) steps * count;
  }

  /** The samples of the step that comes so many steps later. */
  public StepSamples after(int steps) {
    return new StepSamples(shard, firstAfter(steps), count);
  }
}
