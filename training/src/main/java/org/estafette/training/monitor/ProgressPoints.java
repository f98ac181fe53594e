package org.estafette.training.monitor;

import java.util.ArrayList;
import java.util.List;
import org.estafette.training.record.Metric;
import org.estafette.training.record.RewardProgress;
import org.estafette.training.record.summary.FineTuneResult;
import org.estafette.training.record.summary.Pushes;
import org.estafette.training.record.summary.Staleness;
import org.jspecify.annotations.Nullable;

/**
 * Writes a progress point for each hundredth of a run, and keeps that of the untrained model first.
 */
final class ProgressPoints {
  private static final int POINTS = 100;

  private final WorkCounts work;
  private final MetricWriter metrics;
  private final Throughput throughput = new Throughput();

  /** Points that wait for that of the untrained model. */
  private final List<Metric.ProgressPoint> heldBack = new ArrayList<>();

  private boolean awaitsUntrained;

  /** The tokens at which the next point is due. */
  private long next;

  ProgressPoints(WorkCounts work, MetricWriter metrics) {
    this.work = work;
    this.metrics = metrics;
    this.next = interval();
  }

  private long interval() {
    return Math.max(1, work.budgetTokens() / POINTS);
  }

  /** The first round has been assigned. */
  void begin(double at) {
    throughput.begin(at, work.tokens());
  }

  /** A shorter budget brings the next point forward. */
  void budgetChanged() {
    next = Math.min(next, work.tokens() + interval());
  }

  /** The counts are those of a resumed run. */
  void resumed() {
    next = work.tokens() + interval();
  }

  /** The counts are those of an earlier version again. */
  void wentBack() {
    next = work.tokens() + interval();
    throughput.clear();
  }

  boolean isDue(long tokens) {
    return tokens >= next;
  }

  /**
   * Writes the counts as a point. One without a validation waits for that of the untrained model.
   *
   * @param result null if there is no new validation
   * @param answers null without rewards
   */
  void write(
      RunMonitor.Snapshot now,
      double at,
      @Nullable Validation result,
      @Nullable RewardProgress answers) {
    double rate = throughput.point(at, now.tokens());
    next = now.tokens() + interval();
    Metric.ProgressPoint point = now.point(at, result != null, rate, result, answers);
    if (awaitsUntrained && result == null) {
      heldBack.add(point);
    } else {
      metrics.write(point);
    }
  }

  /** Holds points back until {@link #stopWaiting}, if the run is at its beginning. */
  void awaitUntrained() {
    awaitsUntrained = work.tokens() == 0;
  }

  boolean awaitsUntrained() {
    return awaitsUntrained;
  }

  /**
   * Writes the point of the untrained model. If later points have waited for it, it gets the time
   * at which the run started, so that the times stay in order.
   *
   * @param answers null without rewards
   */
  void writeUntrained(
      RunMonitor.Snapshot now,
      double startsAt,
      Validation result,
      @Nullable RewardProgress answers) {
    FineTuneResult fineTune = result.fineTune();
    metrics.write(
        new Metric.ProgressPoint(
            heldBack.isEmpty() ? now.seconds() : startsAt,
            0,
            0,
            Double.NaN,
            now.validated().validationLoss(),
            now.validated().validationAccuracy(),
            0,
            0,
            now.workers(),
            Pushes.NONE,
            Staleness.NONE,
            now.updates().exchanges(),
            null,
            result.sample(),
            null,
            result.question(),
            null,
            answers == null || fineTune == null ? null : fineTune.score(),
            answers,
            result.bySource().isEmpty() ? null : result.bySource()));
  }

  /** Writes the points that were held back, and holds back no more. */
  void stopWaiting() {
    awaitsUntrained = false;
    heldBack.forEach(metrics::write);
    heldBack.clear();
  }
}
