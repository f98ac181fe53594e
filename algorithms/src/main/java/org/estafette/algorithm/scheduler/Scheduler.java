package org.estafette.algorithm.scheduler;

import static org.estafette.algorithm.scheduler.Constants.SLACK;

import java.util.OptionalInt;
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
    Links links = new OwnLinks(longestStall);
    return of(new PlannedRoster(timing, schedule, batch, links, Integer.MAX_VALUE), optimizer);
  }

  /**
   * For a new run without one.
   *
   * @param parameters that an all-reduce compresses; 0 for another method
   * @param bits that the user has chosen for each of them
   * @param places the most workers that the graph mixes well
   */
  public static Scheduler ofPeers(
      LocalSteps schedule,
      BatchSize batch,
      OptimizerLimits optimizer,
      long parameters,
      OptionalInt bits,
      int places) {
    // Whoever has chosen the rounds expects them to be synchronous.
    double longestStall = schedule instanceof LocalSteps.ByCost ? SLACK : Double.POSITIVE_INFINITY;
    Links links = new SharedLink(parameters, bits, longestStall);
    return of(new PlannedRoster(Timing.SYNCHRONOUS, schedule, batch, links, places), optimizer);
  }

  private static Scheduler of(Roster roster, OptimizerLimits optimizer) {
    return new Scheduler(roster, new Weights(optimizer, roster));
  }
}
