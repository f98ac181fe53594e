package org.estafette.algorithm.server;

import static org.estafette.algorithm.scheduler.Constants.MOST_COST_ALONE;
import static org.estafette.algorithm.scheduler.Constants.RARER_ALONE;

import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.coordinator.RunCoordinator;
import org.estafette.algorithm.ledger.Loop;
import org.estafette.algorithm.ledger.LoopLedger;

/** The shared steps of users' scripts, whose number becomes known only loop by loop. */
final class ScriptSteps extends SharedSteps implements LoopLedger {
  ScriptSteps(ServerPlan plan, RunCoordinator coordinator, KnownWorkers workers) {
    super(plan, coordinator, workers);
  }

  /**
   * Makes exchanges rarer while all other workers are set aside as slow: there is nobody to merge
   * with, and a script's exchanges are costly even on one machine. Workers that are merely between
   * two loops do not count as slow.
   */
  @Override
  double exchangeCost(double seconds) {
    boolean alone =
        workers.active.count() == 1
            && workers.all().stream()
                .anyMatch(w -> w.participation.aside() && w.timings.speedKnown());
    return alone ? Math.max(seconds, Math.min(RARER_ALONE * seconds, MOST_COST_ALONE)) : seconds;
  }

  /**
   * A script's step may have side effects, such as logging, so only overdue rounds are repeated.
   */
  @Override
  boolean racesRounds() {
    return false;
  }

  @Override
  public void open(Loop loop) {
    coordinator.open(loop);
  }

  @Override
  public void parts(PeerId worker, int parts) {
    workers.members.parts(worker, parts);
  }

  @Override
  public double done() {
    return (double) coordinator.samplesDone() / batch;
  }

  @Override
  public long stepsOf(PeerId worker) {
    return shardProgress()[worker.slot() % shardProgress().length];
  }
}
