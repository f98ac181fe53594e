package org.estafette.algorithm.scheduler;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** How the workers' links bear on each other, which is all that sets peers apart in the roster. */
sealed interface Links permits OwnLinks, SharedLink {
  /** Null for a peer, and until the worker's exchanges have been measured. */
  @Nullable LinkPlan plan(TimedWorker worker);

  /** Adds the worker's link to its pace. */
  Pace over(TimedWorker worker, Pace pace);

  /**
   * Chooses the bits and the overlap anew, for the steps of that run.
   *
   * @return its {@link RoundPlan#fragments}
   */
  int replan(Collection<? extends TimedWorker> workers, RoundPlan run);

  /**
   * The workers whose lines are too slow for a run of that length.
   *
   * @param fastest of those on which the run can count
   */
  default Map<TimedWorker, Wait> tooSlow(
      List<? extends TimedWorker> workers, TimedWorker fastest, RoundPlan run, double now) {
    return Map.of();
  }

  /** See {@link Roster#exchanged}. */
  default void exchanged(double seconds) {}
}
