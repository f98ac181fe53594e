package org.estafette.training.monitor;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Map;
import org.estafette.training.monitor.ScriptProgress.Saved;
import org.estafette.training.record.Metric;
import org.estafette.training.record.summary.DiscardedWork;
import org.estafette.training.record.summary.Exchanges;
import org.estafette.training.record.summary.Pushes;
import org.estafette.training.record.summary.Staleness;
import org.estafette.training.record.summary.WorkerDoubt;
import org.jspecify.annotations.Nullable;

/**
 * A run's counters at a checkpoint. A resumed run continues from them, so that its summary covers
 * the whole run.
 *
 * @param seconds since the run began, without pauses
 * @param trainingSeconds of these, since the first round was assigned
 * @param pushes by outcome
 * @param staleness of the applied pushes
 * @param exchanges of a run without a server; null with a server
 * @param wasted training in discarded rounds; null if there was none
 * @param doubts workers that may have harmed the run; null or empty for none
 * @param extraSteps see {@link WorkCounts#extraSteps()}
 * @param otherDataSteps as {@link WorkCounts#otherDataSteps}. They are saved apart, in the
 *     checkpoint's manifest
 * @param gaps saved apart too
 * @param scripts saved apart too; null unless users' scripts train
 * @param unwritten saved apart too; the sums of pushes that the metrics had no line for yet
 */
public record SavedCounters(
    double seconds,
    double trainingSeconds,
    Pushes pushes,
    Staleness staleness,
    int restarts,
    @Nullable Exchanges exchanges,
    @Nullable DiscardedWork wasted,
    @Nullable List<WorkerDoubt> doubts,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) long extraSteps,
    @JsonIgnore Map<String, Long> otherDataSteps,
    @JsonIgnore WorkGaps.Lasting gaps,
    @JsonIgnore @Nullable Saved scripts,
    @JsonIgnore List<Metric.PushRecord> unwritten) {
  public SavedCounters {
    otherDataSteps = otherDataSteps == null ? Map.of() : otherDataSteps;
    gaps = gaps == null ? WorkGaps.Lasting.NONE : gaps;
    unwritten = unwritten == null ? List.of() : unwritten;
  }

  /** A copy with what is saved apart. */
  public SavedCounters with(
      Map<String, Long> steps,
      WorkGaps.Lasting lasting,
      @Nullable Saved loop,
      List<Metric.PushRecord> sums) {
    return new SavedCounters(
        seconds,
        trainingSeconds,
        pushes,
        staleness,
        restarts,
        exchanges,
        wasted,
        doubts,
        extraSteps,
        steps,
        lasting,
        loop,
        sums);
  }

  /** A copy whose clocks have gone on to that second. */
  public SavedCounters at(double later) {
    return new SavedCounters(
        later,
        trainingSeconds + later - seconds,
        pushes,
        staleness,
        restarts,
        exchanges,
        wasted,
        doubts,
        extraSteps,
        otherDataSteps,
        gaps,
        scripts,
        unwritten);
  }
}
