package org.estafette.algorithm.scheduler.fixed;

import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.scheduler.ScheduledWorker;
import org.estafette.algorithm.scheduler.ScheduledWorkers;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * The weights by steps in an asynchronous run with rewards, and its bound on staleness.
 *
 * <p>A step on a few sampled answers is mostly noise. So a slow worker's step is worth nearly as
 * much as a fast one's, and S steps that do not see each other go only √S times as far as one.
 * Weights that fall with √S keep that distance the same for any number of workers.
 */
public final class ByRewardSteps extends BySpeed {
  /**
   * The {@linkplain #age age} beyond which a push is refused. A worker that is always so slow is
   * told to wait, so only a pause or a first round leads to such a push.
   */
  private static final double MOST_AGE = 16;

  /** Beyond this age, the weight falls in proportion. */
  private static final double FULL_WEIGHT_AGE = MOST_AGE / 2;

  public ByRewardSteps(LocalSteps schedule) {
    super(schedule);
  }

  @Override
  public double weigh(
      PseudoGradient push, ScheduledWorker sender, ScheduledWorkers workers, double at) {
    double steps = push.report().steps() * sender.batchesOfAll();
    double weight = StepWeight.withRewards(steps, workers.shareOfFastest());
    return weight * Math.min(1, FULL_WEIGHT_AGE / age(push, sender, workers));
  }

  @Override
  public Outcome.@Nullable Refused expired(
      PseudoGradient push, ScheduledWorker sender, ScheduledWorkers workers, double at) {
    // Elapsed time caps the age, so that a prompt push is not lost because another worker's long
    // round was applied just before it.
    double meanwhile = (at - sender.round().assignedAt()) * workers.fastestSpeed();
    double age = Math.min(age(push, sender, workers), meanwhile / push.report().steps());
    return age > MOST_AGE && sender.mayWait() && !sender.ownData()
        ? new Outcome.Refused(
            Refusal.EXPIRED,
            Texts.format(
                "the fastest worker took %.1f steps for each of its own (expected at most %.0f)",
                age, MOST_AGE))
        : null;
  }

  @Override
  public boolean passesOverWorkers() {
    return true;
  }

  /**
   * The steps of the fastest worker during each step of a push. Unlike a count of versions, it does
   * not grow with the number of workers.
   */
  private static double age(PseudoGradient push, ScheduledWorker sender, ScheduledWorkers workers) {
    long since = Math.max(0, workers.stepsDone() - sender.round().doneBefore());
    return since * workers.shareOfFastest() / push.report().steps();
  }
}
