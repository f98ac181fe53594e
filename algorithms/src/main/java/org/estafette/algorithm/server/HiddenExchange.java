package org.estafette.algorithm.server;

/**
 * Estimates how long the exchanges of a worker take that trains on meanwhile. The server sees that
 * only when a round was too short to hide one, so the estimate sinks slowly until it happens again.
 */
final class HiddenExchange {
  /** A push that is later than this multiple of its steps' time had to wait for its base. */
  private static final double WAITED = 1.1;

  private static final double SINKING = 0.9;

  /** A hidden exchange costs fresh gradients rather than time, so it may take about a round. */
  private static final double WEIGHT = 0.25;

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
            : cycle > WAITED * training ? cycle : Math.min(cycle, SINKING * seconds);
    // One slow exchange may have queued behind a whole model for a worker that joined.
    seconds = Math.min(last, now);
    last = now;
  }

  double seconds() {
    return seconds;
  }

  /** The seconds of waiting that would be as bad. */
  double cost() {
    return WEIGHT * seconds;
  }
}
