package org.estafette.training.monitor;

import org.jspecify.annotations.Nullable;

/** Writes and reads why a worker has gone, which a stored event has in one text with the cost. */
final class DepartureReason {
  private static final String COST = "local steps lost: ";

  private DepartureReason() {}

  /** The reason as an event stores it. {@code cause} is null if it is unknown. */
  static String of(@Nullable String cause, long stepsLost) {
    return (cause == null ? "" : cause + "; ") + COST + stepsLost;
  }

  /** The reason without its cost. */
  static String cause(String reason) {
    int cost = reason.lastIndexOf(COST);
    String cause = cost < 0 ? reason : reason.substring(0, cost).strip();
    cause = cause.endsWith(";") ? cause.substring(0, cause.length() - 1) : cause;
    return cause.isEmpty() ? "unknown" : cause;
  }
}
