package org.estafette.training.monitor;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.estafette.training.record.Metric;
import org.estafette.training.record.RewardProgress;
import org.estafette.training.record.summary.FineTuneResult;
import org.estafette.training.record.summary.Pushes;
import org.estafette.training.record.summary.Staleness;
import org.jspecify.annotations.Nullable;

/**
 * Writes the progress points, and keeps that of the untrained model first. One is due at the first
 * step, whenever the tokens have grown by a quarter or by a hundredth of the run, and after a pause
 * that grows with the run's age from a second to a minute. The time is the run's own, so a
 * simulation has the same points each time.
 */
final class ProgressPoints {
  private static final int POINTS = 100;
  private static final int GROWTH = 4;
  private static final double PAUSES_PER_AGE = 200;
  private static final double SHORTEST_PAUSE = 1;
  private static final double LONGEST_PAUSE = 60;

  private final WorkCounts work;
  private final MetricWriter metrics;

  /** Points that wait for that of the untrained model. */
  private final List<Metric.ProgressPoint> heldBack = new CopyOnWriteArrayList<>();

  private boolean awaitsUntrained;
  private Metric.@Nullable ProgressPoint last;

  /** The tokens at which the next point is due. */
  private long next = 1;

  /** The same in seconds. */
  private double nextAt;

  ProgressPoints(WorkCounts work, MetricWriter metrics) {
    this.work = work;
    this.metrics = metrics;
  }

  private long after(long tokens) {
    return tokens + Math.max(1, Math.min(work.budgetTokens() / POINTS, tokens / GROWTH));
  }

  /** A shorter budget brings the next point forward. */
  void budgetChanged() {
    next = Math.min(next, after(work.tokens()));
  }

  /** The counts are those of an earlier version, so the next step gets a point. */
  void wentBack() {
    next = work.tokens() + 1;
  }

  /** Whether the tokens ask for a point, whatever the time. */
  boolean isMilestone(long tokens) {
    return tokens >= next;
  }

  /** Whether the time asks for one. */
  boolean isTime(double at) {
    return at >= nextAt;
  }

  /** The newest point; null before the first since the start or the resume. */
  Metric.@Nullable ProgressPoint last() {
    return last;
  }

  /** Writes a point. One without a validation waits for that of the untrained model. */
  void write(Metric.ProgressPoint point) {
    last = point;
    if (isMilestone(point.reportedTokens())) {
      next = after(point.reportedTokens());
    }
    double at = point.seconds();
    nextAt = at + Math.clamp(at / PAUSES_PER_AGE, SHORTEST_PAUSE, LONGEST_PAUSE);
    if (awaitsUntrained && !point.hasValidation()) {
      heldBack.add(point);
    } else {
      metrics.write(point);
    }
  }

  /** The points that are not written yet; may be called by any thread. */
  List<Metric.ProgressPoint> heldBack() {
    return List.copyOf(heldBack);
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
            Map.of(),
            result.question(),
            answers == null || fineTune == null ? null : fineTune.score(),
            answers,
            result.bySource().isEmpty() ? null : result.bySource(),
            null,
            null));
  }

  /** Writes the points that were held back, and holds back no more. */
  void stopWaiting() {
    awaitsUntrained = false;
    heldBack.forEach(metrics::write);
    heldBack.clear();
  }
}
