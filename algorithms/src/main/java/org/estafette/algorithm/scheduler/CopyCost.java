package org.estafette.algorithm.scheduler;

import static org.estafette.algorithm.scheduler.Constants.COPY_SECONDS;
import static org.estafette.algorithm.scheduler.Constants.MANY_PARAMETERS;
import static org.estafette.algorithm.scheduler.Constants.ROUNDS_OF_A_RUN;
import static org.estafette.algorithm.scheduler.Constants.SHARE_ALONE;
import static org.estafette.algorithm.scheduler.Constants.SHARE_AMONG_SEVERAL;
import static org.estafette.algorithm.scheduler.Constants.USUAL_SHARE;

/**
 * What overlap cannot hide, and a server cannot measure: the steps stop while a worker copies its
 * parameters from and to its device.
 *
 * <p>With more than 8 million parameters, a lone worker's rounds therefore grow, to at least 9 s
 * for 132 MB. Among several workers, frequent merging comes first.
 */
record CopyCost(long parameters) {
  double seconds() {
    return parameters < MANY_PARAMETERS ? 0 : COPY_SECONDS * parameters;
  }

  /** The seconds of an exchange that ask for rounds as long as a lone worker's copies do. */
  double alone() {
    return USUAL_SHARE * seconds() / SHARE_ALONE;
  }

  /**
   * The same among several workers, for whom merging comes first in a short run.
   *
   * @param run seconds that the fastest would need for all steps; NaN if unknown
   */
  double amongSeveral(double run) {
    return Double.isNaN(run)
        ? 0
        : USUAL_SHARE * Math.min(seconds() / SHARE_AMONG_SEVERAL, run / ROUNDS_OF_A_RUN);
  }
}
