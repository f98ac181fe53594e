package org.estafette.actor.server;

import java.time.Duration;
import java.util.List;
import org.estafette.actor.control.RegisteredWorker;

/**
 * Decides when guests have held up a run for too long. A guest can keep its link alive without ever
 * pushing its round or ending its script, so no other timeout would end the wait.
 */
final class GuestPatience {
  /** The least wait in worker timeouts, which equals that for the code after a script's loop. */
  private static final int TIMEOUTS = 30;

  /** A guest's round may take this many times as long as the run's longest so far. */
  private static final int SLOWER = 10;

  /** The wait includes the transfer of a model and a push at 1 Mbit/s. */
  private static final double SLOW_BYTES_PER_SECOND = 125_000;

  private final double least;
  private long steps;
  private double lastAt = Double.NaN;

  // The seconds since the last counted step: of normal work, and of waiting for guests alone.
  private double working;
  private double heldUp;

  private double longestRound;

  GuestPatience(Duration workerTimeout, long modelBytes) {
    this.least = TIMEOUTS * workerTimeout.toNanos() / 1e9 + 2 * modelBytes / SLOW_BYTES_PER_SECOND;
  }

  /**
   * Call this every few seconds. Returns the guests to dismiss.
   *
   * @param counted the run's steps so far
   * @param awaited the workers that the run waits for
   * @param othersWait whether anybody else could go on without them
   */
  List<RegisteredWorker> overdue(
      double now, long counted, List<RegisteredWorker> awaited, boolean othersWait) {
    double passed = Double.isNaN(lastAt) ? 0 : now - lastAt;
    lastAt = now;
    if (counted != steps) {
      steps = counted;
      longestRound = Math.max(longestRound, working + heldUp);
      working = 0;
      heldUp = 0;
    } else if (othersWait
        && !awaited.isEmpty()
        && awaited.stream().allMatch(RegisteredWorker::guest)) {
      heldUp += passed;
    } else if (!awaited.isEmpty()) {
      working += passed;
    }
    if (heldUp <= least + SLOWER * Math.max(longestRound, working)) {
      return List.of();
    }
    heldUp = 0;
    return awaited;
  }
}
