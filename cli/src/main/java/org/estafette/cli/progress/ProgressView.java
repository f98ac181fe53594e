package org.estafette.cli.progress;

import java.util.Map;
import org.estafette.training.record.Metric;
import org.estafette.training.record.summary.TaskScore;
import org.jspecify.annotations.Nullable;

/**
 * The contents of a progress line.
 *
 * @param validationLoss the last one measured; null before the first
 * @param validationAccuracy the last one measured, 0 … 1; null before the first, and if the model
 *     is not a classifier
 * @param validatedExtras the fields of extensions at the last validation
 * @param heldOut the last score of a run with rewards; null if there is none
 * @param targetTokens tokens at which the run ends; 0 if it has no end
 * @param etaSeconds estimated remaining time; NaN if unknown
 */
record ProgressView(
    Metric.ProgressPoint point,
    @Nullable Double validationLoss,
    @Nullable Double validationAccuracy,
    Map<String, Object> validatedExtras,
    @Nullable TaskScore heldOut,
    long targetTokens,
    double etaSeconds) {

  /** Completed share of the run, 0 … 1; NaN if it has no end. */
  double fraction() {
    return targetTokens > 0 ? Math.min(1, (double) point.tokens() / targetTokens) : Double.NaN;
  }
}
