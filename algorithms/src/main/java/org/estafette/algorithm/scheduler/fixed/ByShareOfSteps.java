package org.estafette.algorithm.scheduler.fixed;

import static org.estafette.algorithm.scheduler.Constants.MOST_WEIGHT;

import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.scheduler.InFlight;
import org.estafette.algorithm.scheduler.Round;
import org.estafette.algorithm.scheduler.ScheduledWorker;
import org.estafette.algorithm.scheduler.ScheduledWorkers;
import org.estafette.algorithm.train.ScaledRate;

/**
 * Averages asynchronous workers with a {@link ScaledRate}: a push weighs its share of all steps.
 * The round's learning rate was scaled for the workers at its start. So the share never exceeds
 * what it was then, and newcomers lower it only as far as they would have lowered the rate. A push
 * that comes more than {@link #TOLERATED_DELAY} times as late as planned gets that many times its
 * real share, so the weight falls without a jump.
 */
public final class ByShareOfSteps extends BySpeed {
  /** The factor by which a round may be late without counting as stale: pushes come in bursts. */
  private static final double TOLERATED_DELAY = 4;

  private final ScaledRate rate;
  private final boolean slowOnesWait;

  public ByShareOfSteps(LocalSteps schedule, ScaledRate rate, boolean slowOnesWait) {
    super(schedule);
    this.slowOnesWait = slowOnesWait;
    this.rate = rate;
  }

  @Override
  public void assigned(ScheduledWorker worker, ScheduledWorkers workers) {
    InFlight.begin(worker, 1 / worker.round().stride(), workers);
  }

  @Override
  public double weigh(
      PseudoGradient push, ScheduledWorker sender, ScheduledWorkers workers, double at) {
    Round round = sender.round();
    double stride = plannedStride(sender);
    if (!Double.isNaN(round.rate())) {
      stride = rate.workersToAverage(round.rate(), round.stride(), stride);
    }
    double weight = 1 / Math.max(stride, lateStride(round, push.report().steps(), workers));
    InFlight flight = sender.inFlight();
    return flight.known() ? Math.min(weight, MOST_WEIGHT * flight.own() / flight.sum()) : weight;
  }

  @Override
  public boolean passesOverWorkers() {
    return true;
  }

  /** A late worker is passed over only in a run in which slow ones do not wait. */
  @Override
  public boolean isAbsent(ScheduledWorker worker, ScheduledWorkers workers) {
    Round round = worker.round();
    return worker.distrusted()
        || (!slowOnesWait
            && worker.training()
            && lateStride(round, round.steps(), workers) > plannedStride(worker));
  }

  private static double plannedStride(ScheduledWorker worker) {
    return Math.max(worker.round().stride(), worker.batchesOfAll());
  }

  private static double lateStride(Round round, int steps, ScheduledWorkers workers) {
    return (workers.stepsDone() - round.doneBefore()) / (TOLERATED_DELAY * steps);
  }
}
