package org.estafette.algorithm.server;

import java.util.Arrays;
import java.util.List;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.guard.Clipping;

/** The weights that a plan gives the pushes of a synchronous round. */
record PlannedRoundWeights(ServerPlan plan, RoundCoordinator.Averaging averaging)
    implements RoundWeights {
  @Override
  public double[] of(List<PseudoGradient> pushes) {
    double[] weights = new double[pushes.size()];
    if (plan.weighsBySteps()) {
      int steps = 0;
      for (PseudoGradient push : pushes) {
        steps += push.report().steps();
      }
      Arrays.fill(weights, StepWeight.of(steps, 1.0 / weights.length));
      return weights;
    }
    int j = 0;
    double total = 0;
    double maxSteps = 0;
    for (PseudoGradient push : pushes) {
      RoundReport report = push.report();
      maxSteps = Math.max(maxSteps, report.steps());
      weights[j] =
          plan.weighsBySpeed() || plan.localSteps().updates() > 0
              ? report.steps()
              : averaging.weight(report);
      total += weights[j++];
    }
    for (j = 0; j < weights.length; j++) {
      // A push grows with its steps, so equal factors weight all steps equally, unless all workers
      // take the same number of optimizer steps. If no tokens were reported, all pushes count
      // equally.
      weights[j] =
          plan.weighsBySpeed() && plan.localSteps().updates() == 0
              ? maxSteps / total
              : total > 0 ? weights[j] / total : 1.0 / weights.length;
    }
    return weights;
  }

  /** The limit of a push's norm is relative to the round's median. */
  @Override
  public double[] clipping(List<PseudoGradient> pushes) {
    int n = pushes.size();
    double[] factors = new double[n];
    Arrays.fill(factors, 1);
    Clipping clip = plan.guard().clip();
    if (!clip.active()) {
      return factors;
    }
    double[] norms = new double[n];
    for (int j = 0; j < n; j++) {
      norms[j] =
          AdmissionGuard.wholeNorm(pushes.get(j), pushes.get(j).delta().vector().squaredNorm());
    }
    double[] sorted = norms.clone();
    Arrays.sort(sorted);
    double median = (sorted[(n - 1) / 2] + sorted[n / 2]) / 2;
    for (int j = 0; j < n; j++) {
      factors[j] = clip.factor(norms[j], median);
    }
    return factors;
  }
}
