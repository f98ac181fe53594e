package org.estafette.algorithm.scheduler.fixed;

import java.util.IntSummaryStatistics;
import java.util.List;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.scheduler.Contribution;
import org.estafette.algorithm.scheduler.ScheduledWorker;
import org.estafette.algorithm.scheduler.ScheduledWorkers;

/**
 * Every push weighs the fastest worker's share of the total speed. Each local step then counts
 * equally, and a round moves the model as far as the fastest worker alone would.
 */
public class BySpeed extends FormulaWeights {
  public BySpeed(LocalSteps schedule) {
    super(schedule);
  }

  @Override
  public double weigh(
      PseudoGradient push, ScheduledWorker sender, ScheduledWorkers workers, double at) {
    return workers.shareOfFastest();
  }

  @Override
  public final double[] weigh(List<Contribution> round) {
    // A push grows with its steps, so equal factors weight all steps equally, unless all workers
    // take the same number of optimizer steps.
    if (schedule.updates() != 0) {
      return proportional(round, part -> part.work().steps());
    }
    IntSummaryStatistics steps = steps(round);
    return equal(round, (double) steps.getMax() / steps.getSum());
  }
}
