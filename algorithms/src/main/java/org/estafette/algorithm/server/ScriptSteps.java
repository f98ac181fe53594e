package org.estafette.algorithm.server;

import static org.estafette.algorithm.scheduler.Constants.MOST_COST_ALONE;
import static org.estafette.algorithm.scheduler.Constants.RARER_ALONE;

import org.estafette.algorithm.coordinator.RunCoordinator;

/** The shared steps of users' scripts, which tell only as they go along how many there are. */
final class ScriptSteps extends SharedSteps {
  ScriptSteps(ServerPlan plan, RunCoordinator coordinator, KnownWorkers workers) {
    super(plan, coordinator, workers);
  }

  /**
   * A worker has nobody to merge with while the others are too slow, and a script's exchanges are
   * costly even on one machine. Others that are merely between two loops are back at once.
   */
  @Override
  double exchangeCost(double seconds) {
    boolean alone =
        workers.active.count() == 1
            && workers.all().stream()
                .anyMatch(w -> w.participation.aside() && w.timings.speedKnown());
    return alone ? Math.max(seconds, Math.min(RARER_ALONE * seconds, MOST_COST_ALONE)) : seconds;
  }

  /** A script's step may do more than train, such as logging its samples or counting them. */
  @Override
  boolean racesRounds() {
    return false;
  }
}
