package org.estafette.algorithm.server;

import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.guard.Clipping;
import org.estafette.algorithm.scheduler.Contribution;
import org.estafette.algorithm.scheduler.Work;

/** Weighs and clips the pushes of a synchronous round. */
public final class RoundWeights {
  private final ServerPlan plan;
  private final WeighedWorkers scheduled;
  private final Averaging averaging;
  private final ToDoubleFunction<PseudoGradient> trust;

  RoundWeights(
      ServerPlan plan,
      WeighedWorkers scheduled,
      Averaging averaging,
      ToDoubleFunction<PseudoGradient> trust) {
    this.plan = plan;
    this.scheduled = scheduled;
    this.averaging = averaging;
    this.trust = trust;
  }

  public double[] of(List<PseudoGradient> pushes) {
    return pushes.isEmpty()
        ? new double[0]
        : scheduled.weighting().weigh(pushes.stream().map(this::contribution).toList());
  }

  private Contribution contribution(PseudoGradient push) {
    KnownWorker sender = scheduled.sender(push);
    RoundReport report = push.report();
    return new Contribution(
        new Work(report.steps(), sender.round().share()),
        report.tokens(),
        averaging.weight(report),
        sender.ownData());
  }

  /**
   * Each push's factor for clipping and suspicion, which is 1 for a normal push. The limit of a
   * push's norm is relative to the median norm in the round.
   */
  public double[] clipping(List<PseudoGradient> pushes) {
    int n = pushes.size();
    double[] factors = pushes.stream().mapToDouble(trust).toArray();
    Clipping clip = plan.guard().clip();
    if (n == 0 || !clip.active()) {
      return factors;
    }
    double[] norms =
        pushes.stream()
            .mapToDouble(p -> AdmissionGuard.wholeNorm(p, p.delta().values().squaredNorm()))
            .toArray();
    // Pushes without a gradient would make the median 0, and so clip all others to nothing.
    double[] sorted =
        IntStream.range(0, n)
            .filter(j -> norms[j] > 0 && !pushes.get(j).report().withoutGradient())
            .mapToDouble(j -> norms[j])
            .sorted()
            .toArray();
    int moved = sorted.length;
    double median = moved == 0 ? Double.NaN : (sorted[(moved - 1) / 2] + sorted[moved / 2]) / 2;
    for (int j = 0; j < n; j++) {
      factors[j] *= clip.factor(norms[j], median);
    }
    return factors;
  }
}
