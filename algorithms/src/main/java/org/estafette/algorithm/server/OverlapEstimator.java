package org.estafette.algorithm.server;

/**
 * Estimates the duration of a worker's overlapped exchanges. The server can measure it only when a
 * round is too short to hide the exchange, so the estimate decays slowly until that happens again.
 */
final class OverlapEstimator {
  /** If a round takes longer than this multiple of its training time, the worker had to wait. */
  private static final double WAITED = 1.1;

  private static final double DECAY = 0.9;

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
}
