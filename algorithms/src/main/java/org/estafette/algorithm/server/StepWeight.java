package org.estafette.algorithm.server;

/**
 * The weight of a push for {@code outer.weight = by-steps}.
 *
 * <p>The mean of K pushes moves the model as far as one worker would, so K workers only make the
 * batch larger. That is of little use to a fine-tune, which has few steps and needs every one. The
 * sum of the pushes moves the model as far as one worker would in K times the time, but overshoots
 * if the workers take many steps without seeing each other's. So a few simultaneous steps are added
 * up, and beyond them the weight falls with the square root of their number, as noise does, until
 * it is that of the mean.
 */
public final class StepWeight {
  /** Simultaneous steps that can be added up without loss. */
  private static double summed() {
    return Double.parseDouble(System.getProperty("c", "3"));
  }

  private StepWeight() {}

  /**
   * The weight, from {@code 1 / workers} to 1.
   *
   * @param workers all workers' speed, as a multiple of the fastest one's
   * @param steps of the fastest worker during the round
   */
  public static double of(double workers, double steps) {
    return Math.clamp(Math.sqrt(summed() / (workers * steps)), 1 / workers, 1);
  }
}
