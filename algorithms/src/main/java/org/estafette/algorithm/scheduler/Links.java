package org.estafette.algorithm.scheduler;

import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** How the workers' links bear on each other, which is all that sets peers apart in the roster. */
sealed interface Links permits OwnLinks, SharedLink {
  /** Null for a peer, and until the worker's exchanges have been measured. */
  @Nullable LinkPlan plan(TimedWorker worker);

  /** Adds the worker's link to its pace. */
  Pace over(TimedWorker worker, Pace pace);

  /** Chooses the bits and the overlap anew, for the steps of that run. */
  void replan(Collection<? extends TimedWorker> workers, RoundPlan run);

  /** See {@link Roster#exchanged}. */
  default void exchanged(double seconds) {}
}
