package org.estafette.algorithm.scheduler;

import org.estafette.algorithm.PushFormat;
import org.estafette.algorithm.pace.LocalSteps;
import org.jspecify.annotations.Nullable;

/**
 * Decides for a server what a worker's link costs it in each round, whether the worker hides that
 * by overlapping, and with how many bits it pushes.
 */
public interface LinkRules {
  /**
   * What a run has settled.
   *
   * @param overlapAbove exchanges that take more than this share of a round are overlapped; 0 for
   *     always, infinite for never
   * @param fineTunes whether the run has too few steps for long rounds
   * @param batches of the whole run
   * @param parameters that a worker copies from and to its device in each round
   */
  record Terms(
      LocalSteps schedule,
      double overlapAbove,
      boolean synchronous,
      boolean fineTunes,
      long batches,
      long parameters) {
    /** A lone worker with long rounds has little to hide. */
    public boolean mayOverlap(ScheduledWorkers all) {
      return synchronous || !(all.count() == 1 && schedule.longRoundsAlone());
    }

    /** The seconds of an exchange that ask for rounds as long as a worker's copies do. */
    public double costOfCopies(ScheduledWorkers all) {
      CopyCost copies = new CopyCost(parameters);
      return all.count() == 1 && !schedule.longRoundsAlone()
          ? copies.alone()
          : copies.amongSeveral(batches / all.fastestSpeed());
    }

    /** The seconds that an overlapped round must last for the sake of a worker's copies. */
    public double shortestOverlap(ScheduledWorkers all) {
      return costOfCopies(all) / CopyCost.USUAL_SHARE;
    }

    /**
     * The seconds that an exchange adds to a round. Until a link is measured, the copies alone
     * spare a fast worker more rounds of one step.
     */
    public double overhead(ScheduledWorker worker, double measured) {
      double copies = new CopyCost(parameters).seconds();
      return measured == 0
              && !worker.link().predictable()
              && Double.isFinite(overlapAbove)
              && copies > worker.steps().step()
          ? copies
          : measured;
    }
  }

  /** The seconds that an exchange costs the worker, or what they are worth if it overlaps. */
  double cost(ScheduledWorker worker);

  /** Whether the worker overlaps its exchanges from a round of so many steps on. */
  boolean overlaps(ScheduledWorker worker, int steps);

  /** How the worker is to encode its next push; null if it chooses for itself. */
  @Nullable PushFormat format(ScheduledWorker worker);
}
