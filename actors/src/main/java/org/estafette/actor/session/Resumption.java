package org.estafette.actor.session;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.estafette.actor.control.Origin;
import org.estafette.algorithm.server.ServerState;
import org.estafette.notice.Notice;
import org.estafette.training.checkpoint.CheckpointException;
import org.estafette.training.checkpoint.CheckpointStore;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.feed.StepBudget;
import org.estafette.training.monitor.RunStatus;
import org.estafette.training.monitor.SavedCounters;
import org.estafette.training.record.Metric;
import org.estafette.training.record.MetricsDigest;
import org.estafette.training.record.MetricsEnd;
import org.estafette.training.record.RunFolder;
import org.estafette.training.record.summary.Summary;
import org.estafette.training.run.StateCheckpoints;
import org.jspecify.annotations.Nullable;

/** The state that a run resumes from. {@code counters} is null if the checkpoint has none. */
public record Resumption(
    StoredCheckpoint from, ServerState state, @Nullable SavedCounters counters) {
  /**
   * Reads the newest intact checkpoint of a run.
   *
   * @param notices receives reports on corrupt checkpoints
   * @throws CheckpointException if there is none
   * @throws ConfigException if the run has nothing left to do
   */
  public static Resumption read(
      RunFolder folder, StateCheckpoints checkpoints, StepBudget budget, Consumer<Notice> notices)
      throws IOException {
    return of(newest(folder, checkpoints, notices), folder, checkpoints, budget)
        .orElseThrow(() ->
            ConfigException.formatted(
                "the run in %s has finished its %s tokens; train it further with %s --resume",
                folder.path(),
                budget.tokens(),
                budget.byEpochs() ? "a larger --epochs N" : "--tokens N"));
  }

  /** Reads a checkpoint; empty if the run has nothing left to do. */
  public static Optional<Resumption> of(
      StoredCheckpoint from, RunFolder folder, StateCheckpoints checkpoints, StepBudget budget)
      throws IOException {
    ServerState state = checkpoints.read(from);
    SavedCounters counters = checkpoints.counters(from);
    budget.measured(budget.batches(state), state.tokens());
    budget.endedByScripts(
        counters != null
            && counters.scripts() != null
            && counters.scripts().unlimited()
            && !budget.tokensGiven());
    if (state.finished()
        && budget.wholeSteps(state.localSteps(), state.tokens(), state.samples()) >= budget.steps()
        && hasSummary(folder, state)) {
      return Optional.empty();
    }
    return Optional.of(
        new Resumption(
            from,
            state,
            counters != null && state.finished()
                ? counters.at(
                    MetricsEnd.afterValidation(
                        folder.metrics(), state.version(), counters.seconds()))
                : counters));
  }

  /** A run that was killed during its last validation has its final model, but no results yet. */
  private static boolean hasSummary(RunFolder folder, ServerState state) throws IOException {
    return Files.exists(folder.summary())
        && Summary.read(folder.summary()).modelVersion() >= state.version();
  }

  /**
   * The newest intact checkpoint.
   *
   * @throws CheckpointException if there is none
   */
  public static StoredCheckpoint newest(
      RunFolder folder, StateCheckpoints checkpoints, Consumer<Notice> notices) throws IOException {
    CheckpointStore.Search search = checkpoints.latest();
    StateCheckpoints.reports(search).forEach(notices);
    StoredCheckpoint newest = search.checkpoint();
    if (newest == null) {
      throw new CheckpointException(
          "--resume: "
              + folder.path()
              + (search.corrupt().isEmpty()
                  ? " has no checkpoint yet"
                  : " has no intact checkpoint")
              + "; to start a new run with the same settings: estafette train "
              + folder.config());
    }
    return newest;
  }

  /** The run's time at the checkpoint. Without counters, its clock begins anew. */
  double seconds() {
    return counters == null ? 0 : counters.seconds();
  }

  /** What was recorded up to the checkpoint. */
  List<Metric> past(RunFolder folder) throws IOException {
    return counters == null ? List.of() : MetricsDigest.upTo(folder.metrics(), seconds());
  }

  Origin origin(RunFolder folder, List<Metric> past) {
    return new Origin(
        folder.name(),
        SoftwareVersions.own(),
        past::forEach,
        new RunStatus.CheckpointStatus(from.folder().toString(), from.version(), seconds()),
        folder::writeConfig,
        null);
  }
}
