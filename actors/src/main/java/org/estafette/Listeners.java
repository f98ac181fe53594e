package org.estafette;

import java.util.Optional;
import java.util.function.LongSupplier;
import org.estafette.training.record.Metric;

/** Says what the listeners of a configuration get to hear of a run's metrics. */
final class Listeners {
  private final TrainingConfig config;
  private long reportedTokens;

  Listeners(TrainingConfig config) {
    this.config = config;
  }

  /**
   * The call that tells a listener of this metric, if it concerns one.
   *
   * @param budget the tokens at which the run ends
   */
  Optional<Runnable> call(Metric metric, LongSupplier budget) {
    return switch (metric) {
      case Metric.ProgressPoint p when p.hasValidation() || p.tokens() != reportedTokens -> {
        reportedTokens = p.tokens();
        Progress now =
            new Progress(
                p.seconds(),
                p.tokens(),
                budget.getAsLong(),
                p.trainLoss(),
                p.validationLoss(),
                p.validationAccuracy(),
                p.tokensPerSecond(),
                p.workers());
        yield Optional.of(() -> config.report(now));
      }
      case Metric.WorkerEvent e when e.kind() != Metric.Kind.JOINED ->
          Optional.of(() -> config.report(e.worker() + " " + e.kind().json() + ": " + e.reason()));
      case Metric.RunEvent e when e.kind() != Metric.RunKind.MEMBER ->
          Optional.of(() -> config.report("run " + e.kind().json() + ": " + e.text()));
      default -> Optional.empty();
    };
  }
}
