package org.estafette.algorithm.legacy;

import java.util.List;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.scheduler.Contribution;
import org.estafette.algorithm.scheduler.Crowd;
import org.estafette.algorithm.scheduler.Machine;

/** Every asynchronous push has the same weight, and a synchronous round takes the mean. */
final class FixedWeight extends LegacyScheduler {
  private final double weight;

  FixedWeight(LocalSteps schedule, Waiting waiting, double weight) {
    super(schedule, waiting);
    this.weight = weight;
  }

  @Override
  public double weigh(PseudoGradient push, Machine sender, Crowd crowd, double at) {
    return weight;
  }

  @Override
  public double[] weigh(List<Contribution> round) {
    return proportional(
        round, schedule.updates() > 0 ? part -> part.work().steps() : Contribution::size);
  }

  @Override
  public double weighAmong(List<? extends Machine> group, PseudoGradient push, Machine sender) {
    return weight;
  }

  @Override
  public double boost(
      List<? extends Machine> covering,
      List<? extends Machine> live,
      PseudoGradient push,
      Machine sender) {
    return (double) live.size() / covering.size();
  }
}
