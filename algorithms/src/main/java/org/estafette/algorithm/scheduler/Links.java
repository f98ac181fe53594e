package org.estafette.algorithm.scheduler;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** How the workers' links bear on each other, which is all that sets peers apart in the roster. */
sealed interface Links permits OwnLinks, SharedLink {
  /** Null until the worker's exchanges have been measured. */
  @Nullable LinkPlan plan(TimedWorker worker);

  /** Adds the worker's link to its pace. */
  Pace over(TimedWorker worker, Pace pace);

  /** Chooses the bits and the overlap anew, for the steps of that run. */
  void replan(Collection<? extends TimedWorker> workers, RoundPlan run);

  /** See {@link Roster#exchanged}. */
  default void exchanged(
      List<? extends TimedWorker> peers, double overhead, @Nullable Transfer quickest) {}

  /**
   * The workers that must wait because a link would hold up the others.
   *
   * @param run the plan if all of them took part
   */
  default Map<TimedWorker, Wait> holdingUp(
      List<? extends TimedWorker> workers, Supplier<RoundPlan> run, double now) {
    return Map.of();
  }
}
