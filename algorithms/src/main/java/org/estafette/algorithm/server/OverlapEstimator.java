package org.estafette.algorithm.server;

/**
 * Estimates the duration of a worker's overlapped exchanges. The server can measure it only when a
 * round is too short to hide the exchange, so the estimate decays slowly until that happens again.
 */
final class OverlapEstimator {
  /** If a round takes longer than this multiple of its training time, the worker had to wait. */
  private static final double WAITED = 1.1;

  private static final double DECAY = 0.9;

  /** A hidden exchange costs fresh gradients rather than time, so it may take about a round. */
  private static final double WEIGHT = 0.25;

  /**
   * What overlap cannot hide: the steps stop while the worker copies its parameters from and to its
   * device. The server does not see that time. This is about a quarter of a second for 132 MB.
   */
  private static final double COPY_SECONDS_PER_PARAMETER = 8e-9;

  /** With the usual share of 0.3 for an exchange, the copies then take 3 % of a round. */
  private static final double WEIGHT_OF_COPIES = 10;

  private double last;
  private double seconds;

  /**
   * Records a round.
   *
   * @param cycle seconds from its assignment to its push
   * @param training seconds of its steps
   * @param overlapped whether the worker may have begun it before it was assigned
   */
  void measured(double cycle, double training, boolean overlapped) {
    double now =
        !overlapped
            ? Math.max(0, cycle - training)
            : waited(cycle, training) ? cycle : Math.min(cycle, DECAY * seconds);
    // Ignore a single slow exchange: it may have queued behind a full model for a joining worker.
    seconds = Math.min(last, now);
    last = now;
  }

  /** Whether an overlapped round was too short to hide its exchange. */
  static boolean waited(double cycle, double training) {
    return cycle > WAITED * training;
  }

  double last() {
    return last;
  }

  void restore(double savedLast, double savedSeconds) {
    last = savedLast;
    seconds = savedSeconds;
  }

  double seconds() {
    return seconds;
  }

  /** The equivalent cost in seconds of blocking. */
  double cost() {
    return WEIGHT * seconds;
  }

  /** The same, but at least what keeps the copies of so many parameters a small part of a round. */
  double costWithCopies(long parameters) {
    return Math.max(cost(), WEIGHT_OF_COPIES * COPY_SECONDS_PER_PARAMETER * parameters);
  }
}
