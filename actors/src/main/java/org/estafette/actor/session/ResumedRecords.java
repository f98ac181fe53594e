package org.estafette.actor.session;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.estafette.actor.record.Summary;
import org.estafette.actor.record.Verdict;
import org.estafette.notice.Notice;
import org.estafette.platform.Platform;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.monitor.SavedCounters;
import org.estafette.training.record.Metric;
import org.estafette.training.record.MetricsRecorder;
import org.estafette.training.record.RunFolder;
import org.estafette.training.record.tensorboard.TensorBoard;
import org.estafette.training.run.StateCheckpoints;
import org.jspecify.annotations.Nullable;

/**
 * Takes a run's records back to a checkpoint: what came after it no longer counts.
 *
 * @param past the run's lines up to the checkpoint
 */
record ResumedRecords(RunFolder folder, Resumption from, List<Metric> past) {
  void restore(RunMonitor monitor, MetricsRecorder metrics, TensorBoard board) {
    SavedCounters counters = from.counters();
    if (counters != null) {
      monitor.restoreCounters(counters);
    }
    metrics.goOnFrom(
        from.seconds(), version(), past, counters == null ? List.of() : counters.unwritten());
    board.goOnFrom(from.seconds(), from.state().tokens(), past);
    for (Metric line : past.reversed()) {
      if (line instanceof Metric.ProgressPoint last) {
        monitor.restoreLoss(last.trainLoss());
        break;
      }
    }
    monitor.lossWatch().resumeAfter(formerVerdict());
  }

  private long version() {
    return from.state().version();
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
