package org.estafette.training.monitor;

import java.util.HashMap;
import java.util.Map;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.RoundReport;
import org.estafette.training.record.summary.WorkerLosses;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the moving average of the training loss, for the run and for each worker. Fed by one
 * thread; any thread may call {@link #byWorker}.
 */
public final class TrainingLoss {
  private final WorkCounts work;
  private final OpenRounds openRounds;
  private final LossWatch lossWatch;

  /** Moving averages of the training loss, by worker. */
  private final Map<String, Double> losses = new HashMap<>();

  private double loss = Double.NaN;
  private double lossBeforeResume = Double.NaN;

  TrainingLoss(WorkCounts work, OpenRounds openRounds, LossWatch lossWatch) {
    this.work = work;
    this.openRounds = openRounds;
    this.lossWatch = lossWatch;
  }

  /** Sets the loss to show until a round of the resumed run is counted. */
  void restore(double last) {
    lossBeforeResume = last;
  }

  /** Call this before {@link OpenRounds#decided}, which forgets the steps of the round. */
  void decided(Decision decision) {
    switch (decision) {
      case Decision.Applied a when a.header().sender().isSubserver() -> {
        // The subserver's workers report these losses themselves, so its mean is needed only
        // while the first of their reports is still under way.
        if (Double.isNaN(loss) && Double.isFinite(a.report().meanLoss())) {
          loss = a.report().meanLoss();
        }
      }
      case Decision.Applied a ->
          record(
              a.header().sender(),
              a.header().round(),
              a.report(),
              Math.min(work.version(), a.version() - 1) - a.staleness());
      // Each worker has a model of its own, and all must have had their turn.
      case Decision.Mixed m ->
          record(m.worker(), m.round(), m.report(), work.version() - 2L * workers());
      case Decision.Refused r when r.reason().badTraining() ->
          lossWatch.health().failed(r.header().sender(), workers());
      default -> {}
    }
  }

  private synchronized int workers() {
    return losses.size();
  }

  /** {@code trainedOn} is the version that the round began with, or an earlier one. */
  private void record(PeerId worker, long round, RoundReport report, long trainedOn) {
    long budgetTokens = work.budgetTokens();
    double last = openRounds.finalLoss(worker, round, report, budgetTokens);
    if (!Double.isFinite(last)) {
      return; // The round diverged. It is counted, but would make the moving average NaN for ever.
    }
    loss = LossAverage.afterRound(loss, last, report.tokens(), budgetTokens);
    double weight = LossAverage.ofRound(report.tokens(), budgetTokens);
    lossWatch.health().trained(loss, last, weight, trainedOn, work.version());
    lossWatch.trained(loss);
    synchronized (this) {
      losses.merge(
          worker.toString(),
          last,
          (average, _) -> LossAverage.afterRound(average, last, report.tokens(), budgetTokens));
    }
  }

  synchronized void forget(PeerId worker) {
    losses.remove(worker.toString());
  }

  /** The average of the run; NaN before the first round. */
  double average() {
    return Double.isNaN(loss) ? lossBeforeResume : loss;
  }

  /** The training loss of each worker; null before the first round. */
  public synchronized @Nullable WorkerLosses byWorker() {
    return losses.isEmpty() ? null : WorkerLosses.of(losses);
  }
}
