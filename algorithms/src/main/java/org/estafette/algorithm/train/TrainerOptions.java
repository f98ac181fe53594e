package org.estafette.algorithm.train;

import org.estafette.notice.Require;
import org.jspecify.annotations.Nullable;

/**
 * How a worker trains.
 *
 * @param clipNorm gradients with a larger global norm are scaled down to it; 0 to disable
 * @param resetEachRound whether to reset the inner optimizer's moments and step count at the start
 *     of each round
 * @param steps optimizer steps per round, each on the mean gradient of its batches; 0 for a step
 *     per batch
 * @param preparation processes pseudo-gradients before they leave the device; null for none
 */
public record TrainerOptions(
    InnerOptimizer optimizer,
    LearningRate learningRate,
    double clipNorm,
    boolean resetEachRound,
    int steps,
    @Nullable PushPreparation preparation) {
  public TrainerOptions {
    Require.argument(steps >= 0, "steps=%s (expected >= 0)", steps);
    Require.argument(clipNorm >= 0, "clipNorm=%s (expected >= 0; 0 is off)", clipNorm);
  }

  /** With a step for each batch, and without a preparation of pseudo-gradients. */
  public TrainerOptions(
      InnerOptimizer optimizer, LearningRate learningRate, double clipNorm, boolean reset) {
    this(optimizer, learningRate, clipNorm, reset, 0, null);
  }

  /** The factor on a gradient of norm {@code norm}. */
  public static double clipped(double clipNorm, double norm) {
    return clipNorm > 0 && norm > clipNorm ? clipNorm / norm : 1;
  }

  /** Without clipping; the moments are kept between rounds. */
  public static TrainerOptions of(InnerOptimizer optimizer, LearningRate learningRate) {
    return new TrainerOptions(optimizer, learningRate, 0, false);
  }
}
