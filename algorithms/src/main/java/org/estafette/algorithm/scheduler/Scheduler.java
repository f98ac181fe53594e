package org.estafette.algorithm.scheduler;

import org.estafette.algorithm.pace.BatchSize;
import org.estafette.algorithm.pace.LocalSteps;

/**
 * The rules of one run.
 *
 * @param roster decides what each worker does
 * @param weighting decides how much each update counts
 */
public record Scheduler(Roster roster, Weighting weighting) {
  /**
   * For a new run with a server.
   *
   * @param longestStall the steps for which a worker rather waits for an exchange than overlaps it
   */
  public static Scheduler ofServer(
      Timing timing,
      LocalSteps schedule,
      BatchSize batch,
      OptimizerLimits optimizer,
      double longestStall) {
    Links links =
        new OwnLinks(longestStall, optimizer.longRounds() && Double.isFinite(longestStall));
    return of(new PlannedRoster(timing, schedule, batch, links, Integer.MAX_VALUE), optimizer);
  }

  /**
   * For a new run without a server.
   *
   * @param places the most workers that the graph mixes well
   */
  public static Scheduler ofPeers(
      LocalSteps schedule, BatchSize batch, OptimizerLimits optimizer, int places) {

    Links links = new SharedLink();
    return of(new PlannedRoster(Timing.SYNCHRONOUS, schedule, batch, links, places), optimizer);
  }

  private static Scheduler of(Roster roster, OptimizerLimits optimizer) {
    return new Scheduler(roster, new Weights(optimizer, roster));
  }
}
