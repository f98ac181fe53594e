package org.estafette.algorithm.server;

import java.util.Locale;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Refusal;
import org.jspecify.annotations.Nullable;

/**
 * The weights of {@link ServerPlan#BY_STEPS} in an asynchronous run with rewards, and its bound on
 * staleness.
 *
 * <p>A step on a few sampled answers is mostly noise. So a slow worker's step is worth nearly as
 * much as a fast one's, and S steps that do not see each other go only √S times as far as one.
 * Weights that fall with √S keep that distance the same for any number of workers, as AdamW does
 * for a larger batch. A model that is moved farther at once stops exploring.
 */
final class RewardWeighting extends PushWeighting.BySpeed {

  /**
   * The {@linkplain #age age} beyond which a push is refused. {@link SlowWorkers} plans none above
   * 10, so it takes a pause or a first round to get there.
   */
  private static final double MOST_AGE = 16;

  /** Beyond this age, the weight falls in proportion. */
  static final double FULL_WEIGHT_AGE = MOST_AGE / 2;

  private final StepBudget budget;
  private final SlowWorkers slowWorkers;

  RewardWeighting(ActiveWorkers active, StepBudget budget, SlowWorkers slowWorkers) {
    super(active);
    this.budget = budget;
    this.slowWorkers = slowWorkers;
  }

  @Override
  public Weigher weigher() {
    return (push, sender) -> {
      double steps = push.report().steps() * active.stepsPerStepOf(sender);
      double weight = StepWeight.withRewards(steps, active.shareOfFastest());
      return weight * Math.min(1, FULL_WEIGHT_AGE / age(push, sender));
    };
  }

  @Override
  public Outcome.@Nullable Refused expired(PseudoGradient push, KnownWorker sender, double at) {
    // A prompt push is not lost because another's long round has arrived just before it.
    double meanwhile = (at - sender.round().assignedAt()) * active.fastestSpeed();
    double age = Math.min(age(push, sender), meanwhile / push.report().steps());
    return age > MOST_AGE && slowWorkers.mayWait(sender)
        ? new Outcome.Refused(
            Refusal.EXPIRED,
            String.format(
                Locale.ROOT,
                "the fastest worker took %.1f steps for each of its own (expected at most %.0f)",
                age,
                MOST_AGE))
        : null;
  }

  @Override
  public boolean passesOverWorkers() {
    return true;
  }

  @Override
  public boolean isAbsent(KnownWorker worker) {
    return worker.distrusted();
  }

  /**
   * The steps of the fastest worker during each step of a push. Unlike a count of versions, it does
   * not grow with the number of workers.
   */
  private double age(PseudoGradient push, KnownWorker sender) {
    long since = Math.max(0, budget.done() - sender.round().doneBefore());
    return since * active.shareOfFastest() / push.report().steps();
  }
}
