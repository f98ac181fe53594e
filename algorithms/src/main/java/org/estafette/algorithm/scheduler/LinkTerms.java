package org.estafette.algorithm.scheduler;

import static org.estafette.algorithm.scheduler.Constants.COST_OF_HIDDEN;
import static org.estafette.algorithm.scheduler.Constants.USUAL_SHARE;

import org.estafette.algorithm.pace.LocalSteps;

/**
 * The facts of a server's run from which the cost of an exchange follows. Costs are in seconds, and
 * the schedule of local steps lengthens a round until the cost is a small share of it.
 *
 * @param overlapAbove exchanges that take more than this share of a round are overlapped; 0 for
 *     always, infinite for never
 * @param batches of the whole run
 * @param parameters that a worker copies from and to its device in each round
 */
public record LinkTerms(
    LocalSteps schedule,
    double overlapAbove,
    boolean synchronous,
    long batches,
    long parameters,
    ScheduledWorkers all) {

  /** The same terms for a model of another size. */
  public LinkTerms withParameters(long count) {
    return new LinkTerms(schedule, overlapAbove, synchronous, batches, count, all);
  }

  /**
   * Whether overlap may begin. A lone asynchronous worker with long rounds gains little from it.
   */
  public boolean mayOverlap() {
    return synchronous || !(all.count() == 1 && schedule.longRoundsAlone());
  }

  /** The exchange cost that makes rounds as long as a worker's copies need. */
  public double costOfCopies() {
    return all.count() == 1 && !schedule.longRoundsAlone()
        ? new CopyCost(parameters).alone()
        : costAmongSeveral();
  }

  /** The {@link #costOfCopies} if one worker trains and the others wait; otherwise 0. */
  public double costWhileOthersWait() {
    boolean alone =
        all.count() == 1 && all.all().stream().anyMatch(worker -> worker.setAside() != null);
    return alone && !schedule.longRoundsAlone() ? costOfCopies() : 0;
  }

  private double costAmongSeveral() {
    return new CopyCost(parameters).amongSeveral(batches / all.fastestSpeed());
  }

  /** The seconds of a worker's copies in each round. */
  public double copies() {
    return new CopyCost(parameters).seconds();
  }

  /** The cost of an overlapped exchange that takes so many seconds. */
  public double costOfHidden(double seconds) {
    return Math.max(COST_OF_HIDDEN * seconds, costOfCopies());
  }

  /**
   * The fewest seconds of an overlapped round that make up for a worker's copies. An asynchronous
   * server uses this only for common rounds, so it ignores the long rounds of a lone worker.
   */
  public double shortestOverlap() {
    return (synchronous ? costOfCopies() : costAmongSeveral()) / USUAL_SHARE;
  }

  /**
   * The seconds that an exchange adds to a round. Until a link is measured, the time of the copies
   * stands in, which spares a fast worker further rounds of one step.
   */
  public double overhead(ScheduledWorker worker, double measured) {
    double copies = copies();
    return measured == 0
            && !worker.predictable()
            && Double.isFinite(overlapAbove)
            && copies > worker.steps().step()
        ? copies
        : measured;
  }
}
