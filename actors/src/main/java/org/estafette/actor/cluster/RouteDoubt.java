package org.estafette.actor.cluster;

/**
 * Counts the checks of a member's route that have failed in a row. Probes compete with tensors for
 * the line, so a check counts only if no tensor has moved since the one before.
 */
final class RouteDoubt {
  /** A busy machine or a full queue may fail one or two. */
  private static final int FAILURES = 3;

  private long bytes;
  private int failures;

  /**
   * Whether tensors have moved since the last call, which proves the route.
   *
   * @param total the bytes that have moved to and from the server
   */
  boolean isProvedBy(long total) {
    boolean moved = total > bytes;
    bytes = total;
    if (moved) {
      passed();
    }
    return moved;
  }

  /** The number of the next check, from 1. */
  int attempt() {
    return Math.min(failures + 1, FAILURES);
  }

  void passed() {
    failures = 0;
  }

  /**
   * Records a check that has failed, and says whether the route is to be given up.
   *
   * @param total as for {@link #isProvedBy}, after the check
   */
  boolean failed(long total) {
    return !isProvedBy(total) && ++failures >= FAILURES;
  }
}
