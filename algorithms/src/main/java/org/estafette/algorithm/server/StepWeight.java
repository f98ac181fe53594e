package org.estafette.algorithm.server;

/**
 * The weight of a push for {@code outer.weight = by-steps}.
 *
 * <p>The mean of K pushes moves the model as far as one worker would, so K workers only make the
 * batch larger. That is of little use to a fine-tune, which has few steps and needs every one. The
 * sum of the pushes moves the model as far as one worker would in K times the time, but overshoots
 * if the workers take many steps without seeing each other's. So a few simultaneous steps are added
 * up. Beyond them, the weight falls with the square root of their number, down to that of the mean.
 */
public final class StepWeight {
  /** Simultaneous steps that can be added up without loss. */
  private static final double SUMMED = 4;

  private StepWeight() {}

  /**
   * The rounds for which a worker's steps and those of the others do not see each other. Overlap
   * adds one. On a link that is slow enough for it, a codec also holds back much of each push and
   * answer for later rounds. Two workers were measured to learn best at the full weight all the
   * same.
   */
  static int delay(int workers, boolean overlapped, boolean compressed) {
    return workers <= 2 || !overlapped ? 1 : compressed ? 4 : 2;
  }

  /**
   * The weight, from {@code mean} to 1.
   *
   * @param steps that all workers together take during the push's round
   * @param mean the weight that would average the pushes
   */
  public static double of(double steps, double mean) {
    return Math.clamp(Math.sqrt(SUMMED / Math.max(1, steps)), mean, 1);
  }

  /** The same in an asynchronous run with rewards, which {@link RewardWeighting} explains. */
  public static double withRewards(double steps, double mean) {
    // Long rounds all arrive at much the same place, where their mean is right.
    return Math.max(1 / Math.sqrt(steps), mean);
  }
}
