package org.estafette.algorithm.scheduler;

import static org.estafette.algorithm.scheduler.Constants.COPY_SECONDS;
import static org.estafette.algorithm.scheduler.Constants.MANY_PARAMETERS;
import static org.estafette.algorithm.scheduler.Constants.ROUNDS_OF_A_RUN;
import static org.estafette.algorithm.scheduler.Constants.SHARE_ALONE;
import static org.estafette.algorithm.scheduler.Constants.SHARE_AMONG_SEVERAL;
import static org.estafette.algorithm.scheduler.Constants.USUAL_SHARE;

/**
 * The time in which a worker copies its parameters from and to its device. Overlap cannot hide that
 * time, because the steps stop, and a server cannot measure it.
 *
 * <p>With more than 8 million parameters, a lone worker's rounds therefore grow, to at least 9 s
 * for 132 MB. Among several workers, frequent merging comes first.
 */
record CopyCost(long parameters) {
  double seconds() {
    return parameters < MANY_PARAMETERS ? 0 : COPY_SECONDS * parameters;
  }

  /** The exchange time, in seconds, that makes rounds as long as a lone worker's copies need. */
  double alone() {
    return USUAL_SHARE * seconds() / SHARE_ALONE;
  }

  /**
   * Like {@link #alone} among several workers, but capped so that a short run still merges often.
   *
   * @param run the seconds that the fastest worker would need for all steps; NaN if unknown
   */
  double amongSeveral(double run) {
    return Double.isNaN(run)
        ? 0
        : USUAL_SHARE * Math.min(seconds() / SHARE_AMONG_SEVERAL, run / ROUNDS_OF_A_RUN);
  }
}
