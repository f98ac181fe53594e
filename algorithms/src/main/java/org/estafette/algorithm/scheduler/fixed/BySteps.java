package org.estafette.algorithm.scheduler.fixed;

import java.util.List;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.codec.EncodedVector;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.scheduler.Contribution;
import org.estafette.algorithm.scheduler.ScheduledWorker;
import org.estafette.algorithm.scheduler.ScheduledWorkers;

/**
 * Adds up a few simultaneous steps. Beyond them, the weight falls with the square root of their
 * number, down to that of the mean.
 *
 * <p>The mean of K pushes moves the model as far as one worker would, so K workers only make the
 * batch larger. Their sum moves it as far as one worker would in K times the time, but overshoots
 * if the workers take many steps without seeing each other's.
 */
public final class BySteps extends FormulaWeights {
  public BySteps(LocalSteps schedule) {
    super(schedule);
  }

  @Override
  public double weigh(
      PseudoGradient push, ScheduledWorker sender, ScheduledWorkers workers, double at) {
    return weight(push, sender, workers.count(), sender.batchesOfAll(), workers.shareOfFastest());
  }

  @Override
  public double[] weigh(List<Contribution> round) {
    return equal(round, StepWeight.of(steps(round).getSum(), 1.0 / round.size()));
  }

  @Override
  public double weighAmong(
      List<? extends ScheduledWorker> group, PseudoGradient push, ScheduledWorker sender) {
    return weight(
        push,
        sender,
        group.size(),
        ScheduledWorkers.together(group, sender.speed()),
        ScheduledWorkers.shareOfFastest(group));
  }

  /**
   * Overlap counts as further simultaneous steps, because it delays each push by a round.
   * Compression counts too, because a codec holds back much of each push and answer for later
   * rounds. Two workers were measured to learn best at the full weight all the same.
   */
  private static double weight(
      PseudoGradient push, ScheduledWorker sender, int count, double stride, double mean) {
    boolean compressed = EncodedVector.encoding(push.delta()) != null;
    int delay = count <= 2 || !sender.round().overlaps() ? 1 : compressed ? 4 : 2;
    return StepWeight.of(push.report().steps() * stride * delay, mean);
  }
}
