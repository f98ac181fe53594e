package org.estafette.algorithm.scheduler;

/**
 * What overlap cannot hide, and a server cannot measure: the steps stop while a worker copies its
 * parameters from and to its device.
 *
 * <p>With more than 8 million parameters, a lone worker's rounds therefore grow, to at least 9 s
 * for 132 MB. Among several workers, frequent merging comes first.
 */
record CopyCost(long parameters) {
  /** Fewer parameters are copied too quickly to matter. */
  private static final long MANY_PARAMETERS = 1 << 23;

  /** Both directions at 4 GB/s. */
  private static final double SECONDS_PER_PARAMETER = 2e-9;

  /** The share of a round that an exchange usually may take. */
  static final double USUAL_SHARE = 0.3;

  /** Longer rounds keep devices busier, but learn less per step (docs/results-research.md). */
  private static final double SHARE_AMONG_SEVERAL = 0.15;

  /** A lone worker has nobody to merge with, so short rounds gain nothing. */
  private static final double SHARE_ALONE = 0.0075;

  /** Rounds grow by doubling, so a run keeps at least half as many. */
  private static final int ROUNDS_OF_A_RUN = 256;

  double seconds() {
    return parameters < MANY_PARAMETERS ? 0 : SECONDS_PER_PARAMETER * parameters;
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
