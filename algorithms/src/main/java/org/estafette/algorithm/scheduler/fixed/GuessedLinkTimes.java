package org.estafette.algorithm.scheduler.fixed;

import org.estafette.algorithm.scheduler.LinkTimes;
import org.estafette.algorithm.scheduler.Round;

/**
 * Guesses the time of overlapped exchanges without the workers' reports. A server sees it only when
 * a round is too short to hide the exchange, so the guess decays until that happens again.
 */
final class GuessedLinkTimes extends LinkTimes {
  /** If a round takes longer than this multiple of its training time, the worker had to wait. */
  private static final double WAITED = 1.1;

  private static final double DECAY = 0.9;

  private double last;
  private double seconds;

  @Override
  public void measured(Round round, double cycle, double training, double exchange) {
    boolean waited = cycle > WAITED * training;
    double guess = waited ? cycle : Math.min(latest(), cycle);
    super.measured(round, cycle, training, round.prefetched() ? guess : exchange);
    double now =
        !round.overlaps()
            ? Math.max(0, cycle - training)
            : waited ? cycle : Math.min(cycle, DECAY * seconds);
    // Ignore a single slow exchange: it may have queued behind a full model for a joining worker.
    seconds = Math.min(last, now);
    last = now;
  }

  @Override
  public double usualSeconds() {
    return seconds;
  }

  @Override
  public Latest state() {
    return new Latest(latest(), last, seconds);
  }

  @Override
  public void restore(Latest saved, double savedOverhead) {
    super.restore(saved, savedOverhead);
    last = saved.lastOverlap();
    seconds = saved.overlapSeconds();
  }
}
