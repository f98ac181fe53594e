package org.estafette.testing;

import org.estafette.algorithm.guard.Clipping;
import org.estafette.algorithm.guard.GuardPlan;

/** Plans of the guard for tests. */
public final class Guards {
  /** Refuses only what cannot be applied, never quarantines, and marks outliers. */
  public static final GuardPlan LENIENT =
      new GuardPlan(Double.POSITIVE_INFINITY, 128, 16, Clipping.NONE, 0, 20, 5, true, null);

  private Guards() {}

  /** A plan with other clipping. */
  public static GuardPlan clipped(GuardPlan plan, Clipping clip) {
    return new GuardPlan(
        plan.normFactor(),
        plan.window(),
        plan.warmup(),
        clip,
        plan.refusals(),
        plan.within(),
        plan.probation(),
        plan.outliers(),
        plan.rewards());
  }
}
