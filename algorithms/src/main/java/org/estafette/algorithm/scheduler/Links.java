package org.estafette.algorithm.scheduler;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Plans the workers' links. This is the roster's only difference between a server's workers, which
 * have a link each, and peers, which all wait for one exchange.
 */
sealed interface Links permits OwnLinks, SharedLink {
  /** Null for a peer, and until the worker's exchanges have been measured. */
  @Nullable LinkPlan plan(TimedWorker worker);

  /** Returns the pace with the exchange times of the worker's link. */
  Pace over(TimedWorker worker, Pace pace);

  /**
   * Chooses the bits and the overlap of each worker anew.
   *
   * @return the new {@link RoundPlan#fragments}
   */
  int replan(Collection<? extends TimedWorker> workers, RoundPlan run);

  /**
   * The workers whose links are too slow for a run of that length.
   *
   * @param fastest the fastest worker on which the run can count
   */
  default Map<TimedWorker, Wait> tooSlow(
      List<? extends TimedWorker> workers, TimedWorker fastest, RoundPlan run, double now) {
    return Map.of();
  }

  /** See {@link Roster#exchanged}. */
  default void exchanged(double seconds) {}
}
