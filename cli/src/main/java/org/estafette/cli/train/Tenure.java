package org.estafette.cli.train;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.estafette.actor.cluster.Coordinator;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.server.RunResult;
import org.estafette.actor.session.GatewayPlan;
import org.estafette.actor.session.InvitedRun;
import org.estafette.actor.session.OpenedRun;
import org.estafette.actor.session.RecordedRun;
import org.estafette.actor.session.Resumption;
import org.estafette.actor.session.RunStart;
import org.estafette.cli.node.Launch;
import org.estafette.cli.print.JoinLines;
import org.estafette.cli.print.SummaryPrinter;
import org.estafette.notice.Notice;
import org.estafette.training.config.Request;
import org.estafette.training.config.RunConfig;
import org.estafette.training.feed.StepBudget;
import org.estafette.training.record.RunFolder;
import org.estafette.training.record.summary.Summary;
import org.estafette.training.run.StateCheckpoints;
import org.jspecify.annotations.Nullable;

/** How {@code train} holds its run's folder: alone, or for a time as a {@link JobTenure}. */
sealed class Tenure permits JobTenure {
  final TrainingOptions options;

  Tenure(TrainingOptions options) {
    this.options = options;
  }

  RunStart start(Request request) throws IOException {
    return FolderChoice.start(options, request);
  }

  /** Refuses what it can before the data is read, and says where the gateway would listen. */
  Optional<GatewayPlan> plan(OpenedRun run, boolean dryRun)
      throws IOException, InterruptedException {
    RunFolder existing = run.existing();
    if (existing != null && !dryRun) {
      FolderChoice.checkInactive(existing);
    }
    return InvitedRun.plan(run.config(), existing != null ? existing.path() : run.out());
  }

  RunFolder begin(OpenedRun run) throws IOException {
    return run.begin();
  }

  void rollBack(OpenedRun run, RunFolder folder) throws IOException {
    run.rollBack(folder);
  }

  Optional<InvitedRun> invite(RunConfig config, RunFolder folder) throws IOException {
    return InvitedRun.prepare(config, folder);
  }

  /** Throws if another process has taken the folder over. */
  void checkHeld() throws IOException {}

  /** Null if the run begins. */
  @Nullable Resumption resume(
      RunFolder folder, StateCheckpoints checkpoints, StepBudget budget, Consumer<Notice> notices)
      throws IOException {
    return options.resume ? Resumption.read(folder, checkpoints, budget, notices) : null;
  }

  /** The coordinator has started. Keeps the options that a resume is to know. */
  void started(Launch launch, RunFolder folder) throws IOException {
    launch.write(folder);
  }

  List<String> joinLines(String address, InvitedRun run, RunFolder folder) {
    return JoinLines.of(address, run, folder, run.config());
  }

  /** The arguments with which the run goes on. */
  String resumeArguments(RunFolder folder, List<String> repeated) {
    return SummaryPrinter.resumeArguments(folder, repeated);
  }

  void interrupt(Coordinator coordinator) {
    coordinator.stop(RunEnd.INTERRUPTED);
  }

  /** Writes the summary and the report. */
  Summary finish(RecordedRun run, RunResult ended) throws IOException {
    return run.finish(ended.checkpoint(), ended.end());
  }
}
