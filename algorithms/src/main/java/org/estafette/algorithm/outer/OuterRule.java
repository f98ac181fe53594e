package org.estafette.algorithm.outer;

import org.apiguardian.api.API;
import org.estafette.kernel.LinearStep;

/**
 * A linear outer rule: returns the coefficients of the step for the t-th push. Immutable; a user's
 * own rule implements this and is named in the configuration.
 */
@API(status = API.Status.STABLE)
public interface OuterRule {
  /**
   * The step for the next push.
   *
   * @param counter t, the number of pushes applied before it
   * @param weight w, the factor on this push
   */
  LinearStep step(long counter, double weight);

  /** Number of pushes between two refreshes of momentum or buffer; 1 if there is no such period. */
  default int period() {
    return 1;
  }

  /** Whether the rule keeps a momentum vector. */
  boolean keepsMomentum();

  /** Whether the rule keeps a buffer vector. */
  boolean keepsBuffer();

  /**
   * Total movement of the parameters caused by one push of weight w, including later movement
   * through the momentum, as a multiple of the push. The gain of a run is K times this.
   */
  double displacement(double weight);
}
