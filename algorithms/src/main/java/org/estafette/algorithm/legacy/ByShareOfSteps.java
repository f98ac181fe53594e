package org.estafette.algorithm.legacy;

import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.scheduler.Agreement;
import org.estafette.algorithm.scheduler.Crowd;
import org.estafette.algorithm.scheduler.InFlight;
import org.estafette.algorithm.scheduler.Machine;
import org.estafette.algorithm.scheduler.Round;
import org.estafette.algorithm.train.ScaledRate;

/**
 * The mean of asynchronous machines with a {@link ScaledRate}: a push weighs its share of all
 * steps. The round's rate was scaled for the machines of its time, so the share is never above what
 * it was then, and newcomers lower it only as far as they would have shortened the steps. A push
 * that comes more than {@link #TOLERATED_DELAY} times as late as planned has that many times the
 * share that it really had, so the weight falls without a jump.
 */
final class ByShareOfSteps extends BySpeed {
  private final ScaledRate rate;

  ByShareOfSteps(LocalSteps schedule, Waiting waiting, ScaledRate rate) {
    super(schedule, waiting);
    this.rate = rate;
  }

  @Override
  public void assigned(Machine machine, Crowd crowd) {
    InFlight.begin(machine, 1 / machine.round().stride(), crowd);
  }

  @Override
  public double weigh(PseudoGradient push, Machine sender, Crowd crowd, double at) {
    Round round = sender.round();
    double stride = plannedStride(sender);
    if (!Double.isNaN(round.rate())) {
      stride = rate.workersToAverage(round.rate(), round.stride(), stride);
    }
    double weight = 1 / Math.max(stride, lateStride(round, push.report().steps(), crowd));
    InFlight flight = sender.inFlight();
    return flight.known()
        ? Math.min(weight, Agreement.MOST_WEIGHT * flight.own() / flight.sum())
        : weight;
  }

  @Override
  public boolean passesOverMachines() {
    return true;
  }

  /** A late machine is passed over only in a run in which slow ones do not wait. */
  @Override
  public boolean isAbsent(Machine machine, Crowd crowd) {
    Round round = machine.round();
    return machine.distrusted()
        || (!waits()
            && machine.training()
            && lateStride(round, round.steps(), crowd) > plannedStride(machine));
  }

  private static double plannedStride(Machine machine) {
    return Math.max(machine.round().stride(), machine.batchesOfAll());
  }

  private static double lateStride(Round round, int steps, Crowd crowd) {
    return (crowd.stepsDone() - round.doneBefore()) / (TOLERATED_DELAY * steps);
  }
}
