package org.estafette.cli.progress;

import java.util.Map;
import org.estafette.training.record.Metric;
import org.estafette.training.record.summary.TaskScore;
import org.jspecify.annotations.Nullable;

/** What a display keeps between two points: the last validation and the forecast. */
final class ProgressState {
  private long targetTokens;
  private @Nullable Double validationLoss;
  private @Nullable Double validationAccuracy;
  private Map<String, Object> validatedExtras = Map.of();
  private @Nullable TaskScore heldOut;
  private double eta = Double.NaN;

  ProgressState(long targetTokens) {
    this.targetTokens = targetTokens;
  }

  void target(long tokens) {
    targetTokens = tokens;
  }

  void expect(double seconds) {
    eta = seconds;
  }

  ProgressView next(Metric.ProgressPoint point) {
    if (point.validationLoss() != null) {
      validationLoss = point.validationLoss();
      validationAccuracy = point.validationAccuracy();
      validatedExtras = point.extras();
    }
    heldOut = point.heldOut() == null ? heldOut : point.heldOut();
    return new ProgressView(
        point, validationLoss, validationAccuracy, validatedExtras, heldOut, targetTokens, eta);
  }
}
