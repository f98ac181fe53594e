package org.estafette.actor.session;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.estafette.notice.Notice;
import org.estafette.platform.Platform;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.monitor.SavedCounters;
import org.estafette.training.record.Metric;
import org.estafette.training.record.MetricsEnd;
import org.estafette.training.record.MetricsRecorder;
import org.estafette.training.record.RunFolder;
import org.estafette.training.record.summary.Summary;
import org.estafette.training.record.summary.Verdict;
import org.estafette.training.record.tensorboard.TensorBoard;
import org.estafette.training.run.StateCheckpoints;
import org.jspecify.annotations.Nullable;

/**
 * Takes a run's records back to a checkpoint: what came after it no longer counts.
 *
 * @param past the run's lines up to the checkpoint
 */
record ResumedRecords(RunFolder folder, Resumption from, List<Metric> past) {
  void restore(RunMonitor monitor, MetricsRecorder metrics, TensorBoard board) throws IOException {
    // If this start is killed, the earlier report must not pass for the run's.
    Platform.current().files().deleteIfExists(folder.report());
    SavedCounters counters = from.counters();
    if (counters != null) {
      monitor.restoreCounters(counters);
      metrics.goOnFrom(counters.seconds(), version(), past, counters.unwritten());
    } else {
      // The checkpoint does not tell its time, but a point of its model may.
      double seconds = MetricsEnd.afterValidation(folder.metrics(), version(), 0);
      metrics.goOnFrom(seconds, version(), past, List.of());
    }
    board.goOnFrom(from.seconds(), from.state().tokens(), past);
    monitor.restoreLoss(lastLoss());
    for (Metric line : past) {
      if (line instanceof Metric.ProgressPoint point && point.hasValidation()) {
        monitor.restoreValidation(point);
      }
    }
    monitor.lossWatch().resumeAfter(formerVerdict());
  }

  private long version() {
    return from.state().version();
  }

  private double lastLoss() throws IOException {
    for (Metric line : past.reversed()) {
      if (line instanceof Metric.ProgressPoint last) {
        return last.trainLoss();
      }
    }
    return MetricsEnd.lastPoint(folder.metrics(), point -> point.version() <= version())
        .map(Metric.ProgressPoint::trainLoss)
        .orElse(Double.NaN);
  }

  private @Nullable Verdict formerVerdict() {
    try {
      Summary summary = Summary.read(folder.summary());
      return summary.modelVersion() > version() ? null : summary.verdict();
    } catch (IOException e) {
      return null; // A run that was killed has no summary.
    }
  }

  /** The verdict would compare the run with a model that is no longer part of its history. */
  void setLaterBestAside(StateCheckpoints checkpoints, Consumer<Notice> notices)
      throws IOException {
    StoredCheckpoint best;
    try {
      best = checkpoints.best();
    } catch (IOException e) {
      return; // The first validation reports that, and replaces it.
    }
    if (best != null && best.version() > version()) {
      Path aside = folder.path().resolve("best-undone");
      if (Files.exists(aside)) {
        Platform.current().files().deleteTreeUnlessInUse(aside);
      }
      Files.move(folder.best(), aside);
      notices.accept(
          Notice.note(
              "the best model so far came after this checkpoint, so it is now in "
                  + aside.resolve(best.folder().getFileName())));
    }
  }
}
