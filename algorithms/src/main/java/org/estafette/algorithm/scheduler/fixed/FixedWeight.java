package org.estafette.algorithm.scheduler.fixed;

import java.util.List;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.scheduler.Contribution;
import org.estafette.algorithm.scheduler.ScheduledWorker;
import org.estafette.algorithm.scheduler.ScheduledWorkers;

/** Every asynchronous push has the same weight, and a synchronous round takes the mean. */
public final class FixedWeight extends FormulaWeights {
  private final double weight;

  public FixedWeight(LocalSteps schedule, double weight) {
    super(schedule);
    this.weight = weight;
  }

  @Override
  public double weigh(
      PseudoGradient push, ScheduledWorker sender, ScheduledWorkers workers, double at) {
    return weight;
  }

  @Override
  public double[] weigh(List<Contribution> round) {
    return proportional(
        round, schedule.updates() > 0 ? part -> part.work().steps() : Contribution::size);
  }

  @Override
  public double weighAmong(
      List<? extends ScheduledWorker> group, PseudoGradient push, ScheduledWorker sender) {
    return weight;
  }

  @Override
  public double boost(
      List<? extends ScheduledWorker> covering,
      List<? extends ScheduledWorker> live,
      PseudoGradient push,
      ScheduledWorker sender) {
    return (double) live.size() / covering.size();
  }
}
