package org.estafette.algorithm.scheduler.fixed;

/** The weight of a push for {@code outer.weight = by-steps}. */
public final class StepWeight {
  /** Simultaneous steps that can be added up without loss. */
  private static final double SUMMED = 4;

  private StepWeight() {}

  /**
   * The weight, from {@code mean} to 1, which {@link BySteps} explains.
   *
   * @param steps that all workers together take during the push's round
   * @param mean the weight that would average the pushes
   */
  public static double of(double steps, double mean) {
    return Math.clamp(Math.sqrt(SUMMED / Math.max(1, steps)), mean, 1);
  }

  /** The weight in an asynchronous run with rewards, which {@link ByRewardSteps} explains. */
  public static double withRewards(double steps, double mean) {
    // Long rounds all end at much the same parameters, so their mean is the right floor.
    return Math.max(1 / Math.sqrt(steps), mean);
  }
}
