package org.estafette.algorithm.stage.chain;

import org.estafette.algorithm.stage.Schedule;
import org.estafette.notice.Require;

/**
 * How the batches of a round are divided into steps, as evenly as possible.
 *
 * @param steps of the optimizer, from 1 to {@code batches}
 */
record RoundShape(int batches, int steps) {
  RoundShape {
    Require.argument(
        steps >= 1 && steps <= batches,
        "%s steps in a round of %s batches (expected at least one for each)",
        steps,
        batches);
  }

  /** The number of batches before a step. */
  int before(int step) {
    return (int) Math.ceilDiv((long) step * batches, steps);
  }

  /** The micro-batches of a step, if each batch has that many. */
  Schedule.Step step(int step, long microBatches) {
    return new Schedule.Step(
        before(step) * microBatches, before(step + 1) * microBatches, batches * microBatches);
  }
}
