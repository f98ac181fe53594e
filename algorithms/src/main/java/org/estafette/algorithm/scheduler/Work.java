package org.estafette.algorithm.scheduler;

/**
 * What a worker does in one round.
 *
 * @param steps of its optimizer
 * @param share of a whole batch that each of them has
 */
public record Work(int steps, double share) {
  public static Work whole(int steps) {
    return new Work(steps, 1);
  }

  /** The samples of all its steps, counted in whole batches. */
  public double batches() {
    return steps * share;
  }

  /** The samples of each step, if a whole batch has so many. */
  public int samplesOfStep(int batch) {
    return Math.clamp(Math.round(share * batch), 1, batch);
  }

  public Work withSteps(int other) {
    return new Work(other, share);
  }
}
