package org.estafette.algorithm.legacy;

import java.util.List;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.codec.EncodedVector;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.scheduler.Contribution;
import org.estafette.algorithm.scheduler.Crowd;
import org.estafette.algorithm.scheduler.Machine;

/**
 * Adds up a few simultaneous steps. Beyond them, the weight falls with the square root of their
 * number, down to that of the mean.
 *
 * <p>The mean of K pushes moves the model as far as one machine would, so K machines only make the
 * batch larger. Their sum moves it as far as one machine would in K times the time, but overshoots
 * if the machines take many steps without seeing each other's.
 */
final class BySteps extends LegacyScheduler {
  BySteps(LocalSteps schedule, Waiting waiting) {
    super(schedule, waiting);
  }

  @Override
  public double weigh(PseudoGradient push, Machine sender, Crowd crowd, double at) {
    return weight(push, sender, crowd.count(), sender.batchesOfAll(), crowd.shareOfFastest());
  }

  @Override
  public double[] weigh(List<Contribution> round) {
    return equal(round, StepWeight.of(steps(round).getSum(), 1.0 / round.size()));
  }

  @Override
  public double weighAmong(List<? extends Machine> group, PseudoGradient push, Machine sender) {
    return weight(
        push,
        sender,
        group.size(),
        Crowd.together(group, sender.speed()),
        Crowd.shareOfFastest(group));
  }

  /**
   * Overlap adds a round in which steps do not see each other. On a link that is slow enough for
   * it, a codec also holds back much of each push and answer for later rounds. Two machines were
   * measured to learn best at the full weight all the same.
   */
  private static double weight(
      PseudoGradient push, Machine sender, int machines, double stride, double mean) {
    boolean compressed = EncodedVector.encoding(push.delta()) != null;
    int delay = machines <= 2 || !sender.round().overlaps() ? 1 : compressed ? 4 : 2;
    return StepWeight.of(push.report().steps() * stride * delay, mean);
  }
}
