package org.estafette.algorithm.ledger;

import org.estafette.algorithm.data.StepNumbers;
import org.estafette.algorithm.scheduler.Work;

/**
 * The consecutive samples of one round.
 *
 * @param first the number of the first one
 * @param steps the steps into which they are divided
 * @param ofStep the samples of each step
 */
public record Samples(long first, int steps, int ofStep) {
  /** The samples of work that begins at the step with that {@linkplain StepNumbers number}. */
  public static Samples of(long step, Work work, int batch) {
    return new Samples(
        StepNumbers.firstSample(step, batch), work.steps(), work.samplesOfStep(batch));
  }

  public long count() {
    return (long) steps * ofStep;
  }

  Range range() {
    return new Range(first, first + count());
  }

  /** The number of the step with which these samples begin. */
  public long step(int batch) {
    return StepNumbers.beginningAt(first, batch);
  }

  public Work work(int batch) {
    return new Work(steps, (double) ofStep / batch);
  }

  /** Whether a trainer that cannot divide a batch can take them. */
  public boolean areWholeBatches(int batch) {
    return ofStep == batch && first % batch == 0;
  }

  /** The samples that are left after {@code done} steps. */
  public Samples after(int done) {
    return new Samples(first + (long) done * ofStep, steps - done, ofStep);
  }
}
