package org.estafette.algorithm.scheduler;

import static org.estafette.algorithm.scheduler.Constants.COST_OF_HIDDEN;
import static org.estafette.algorithm.scheduler.Constants.USUAL_SHARE;

import org.estafette.algorithm.pace.LocalSteps;

/**
 * What a server's run has settled about the cost of its links.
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

  /** A lone worker with long rounds has little to hide. */
  public boolean mayOverlap() {
    return synchronous || !(all.count() == 1 && schedule.longRoundsAlone());
  }

  /** The seconds of an exchange that ask for rounds as long as a worker's copies do. */
  public double costOfCopies() {
    return all.count() == 1 && !schedule.longRoundsAlone()
        ? new CopyCost(parameters).alone()
        : costAmongSeveral();
  }

  /** The same for a worker whose fellows all wait, even if it does not overlap; 0 for any other. */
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

  /** What an overlapped exchange of so many seconds is worth. */
  public double costOfHidden(double seconds) {
    return Math.max(COST_OF_HIDDEN * seconds, costOfCopies());
  }

  /**
   * The seconds that an overlapped round must last for the sake of a worker's copies. An
   * asynchronous server uses it only for common rounds, so it must not follow the long rounds of a
   * lone worker.
   */
  public double shortestOverlap() {
    return (synchronous ? costOfCopies() : costAmongSeveral()) / USUAL_SHARE;
  }

  /**
   * The seconds that an exchange adds to a round. Until a link is measured, the copies alone spare
   * a fast worker more rounds of one step.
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
