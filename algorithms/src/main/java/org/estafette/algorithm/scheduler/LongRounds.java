package org.estafette.algorithm.scheduler;

import static org.estafette.algorithm.scheduler.Constants.GAIN;
import static org.estafette.algorithm.scheduler.Constants.LEAST_MOMENTUM;
import static org.estafette.algorithm.scheduler.Constants.LONG_ROUND;
import static org.estafette.algorithm.scheduler.Constants.MANY_CYCLES;
import static org.estafette.algorithm.scheduler.Constants.MOMENTUM;

/**
 * The outer step of a run whose workers follow their own steps for a while, as in DiLoCo (arXiv
 * 2311.08105). A mean of such pushes is less noisy than one of single steps, so the model follows
 * it with momentum, and somewhat farther than the {@link Agreement} alone would allow.
 *
 * <p>With f = min(1, cycles of the run / 250), the momentum is 0.4 + 0.3·f and the gain 1 + 0.3·f.
 * {@link Constants} has the evidence for these numbers.
 *
 * @param momentum β; 0 if rounds are short
 * @param gain the total movement that a push causes, relative to its weight by agreement
 * @param inFragments whether the fragments of the model take turns
 */
public record LongRounds(double momentum, double gain, boolean inFragments) {
  /** Short rounds need no outer momentum, because the inner optimizer's momentum spans them. */
  public static final LongRounds NONE = new LongRounds(0, 1, false);

  /**
   * The rule for the present rounds of a run.
   *
   * @param steps of the longest round
   * @param late whether any worker overlaps. Momentum makes whole models overshoot if they are a
   *     round late, whereas a fragment is late by only a small part of its steps
   */
  static LongRounds of(RoundPlan plan, int steps, boolean late) {
    boolean inFragments = plan.fragments() > 1;
    if (!inFragments && (steps < LONG_ROUND || late)) {
      return NONE;
    }
    // Momentum needs many cycles to settle, so a run with few gets less of it.
    double cycles = plan.runSteps() / ((double) steps * plan.fragments());
    double full = cycles < MANY_CYCLES ? cycles / MANY_CYCLES : 1;
    return new LongRounds(
        LEAST_MOMENTUM + full * (MOMENTUM - LEAST_MOMENTUM), 1 + full * (GAIN - 1), inFragments);
  }

  /** The factor on all weights, which leaves the rest of the gain to the momentum. */
  double rate() {
    return gain * (1 - momentum * momentum);
  }
}
