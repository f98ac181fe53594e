package org.estafette.cli;

import java.util.concurrent.ScheduledExecutorService;
import org.estafette.training.checkpoint.ServerGenerations;
import org.estafette.actor.session.GatewayPlan;
import java.nio.file.Files;
import java.util.Optional;
import org.estafette.training.config.Preset;
import org.estafette.actor.session.InvitedRun;
import org.jspecify.annotations.Nullable;
import org.estafette.actor.record.Summary;
import org.estafette.training.machine.WorkerChoice;
import org.estafette.cli.job.TaskSettings;
import org.estafette.actor.session.RecordedRun;
import java.util.concurrent.TimeUnit;
import org.estafette.platform.Platform;
import org.estafette.cli.job.JobLine;
import org.estafette.training.config.RunConfig;
import java.util.function.Consumer;
import org.estafette.training.plan.EngineKind;
import org.estafette.training.config.Request;
import org.estafette.cli.job.Election;
import org.estafette.actor.session.RunStart;
import java.util.concurrent.Executors;
import org.estafette.notice.Notice;
import org.estafette.actor.server.RunResult;
import org.estafette.cli.job.SharedFolder;
import org.estafette.training.record.RunFolder;
import org.estafette.training.run.StateCheckpoints;
import org.estafette.actor.cluster.Coordinator;
import org.estafette.training.checkpoint.CheckpointStore;
import org.estafette.training.config.Settings;
import java.io.IOException;
import java.util.List;
import org.estafette.training.feed.StepBudget;
import org.estafette.actor.session.OpenedRun;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.session.Resumption;

/**
 * The time for which a task coordinates its job. It may have been frozen and replaced at any point, so
 * it checks its claim before it writes.
 */
final class JobTenure extends Tenure implements AutoCloseable {
  private final ServerGenerations.Claim claim;
  private final RunFolder folder;
  private final JobLine line;
  private final Settings defaults;
  private final Optional<JobLine> former;
  private final boolean begun;
  private final ScheduledExecutorService heart =
      Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().name("estafette-heartbeat").daemon().factory());
  private volatile String reason = "its task has ended";

  /** The run has finished, but its last coordinator could not say so. */
  static final class NothingLeftException extends IOException {
    private static final long serialVersionUID = 1;
  }

  /**
   * @param defaults see {@link TaskSettings#defaults}
   */
  JobTenure(TrainingOptions options, ServerGenerations.Claim claim, RunFolder folder, JobLine line, Settings defaults) throws IOException {
    super(options);
    this.claim = claim;
    this.folder = folder;
    this.line = line;
    this.defaults = defaults;
    SharedFolder.refresh(folder.path());
this.former = JobLine.read(folder);
    this.begun = Files.exists(folder.config());
    // The server beats too, but loading a model may take minutes before that.
    var _ = heart.scheduleWithFixedDelay(this::beat, 1, 1, TimeUnit.SECONDS);
  }

  private void beat() {
    try {
      claim.check();
      claim.alive();
    } catch (IOException e) {
      // The next write fails too, and reports it.
    }
  }

  boolean isSuperseded() throws IOException {
    return ServerGenerations.newestIn(folder.checkpoints()) > claim.generation();
  }

  @Override
  RunStart start(Request asked) throws IOException {
    Request request = asked.withGiven(asked.given().over(defaults)).with(Preset.JOB);
    if (!begun) {
      return new RunStart(withCheckpoints(options.withModel(request)), folder.path(), null);
    }
    TrainingOptions applied = options;
    if (line.difference(folder).isEmpty()) {
      // The folder has the rest, and also what `estafette change` has changed since.
      applied = new TrainingOptions();
      request = new Request(request.ofUser().filter(TaskSettings::isOwn), null, null, request.presets(), request.known(), request.found());
    }
    request = request.resuming(folder.config()).forgetting(former.map(JobLine::own).orElse(List.of()));
    return new RunStart(applied.withModel(request), null, folder);
  }

  private static Request withCheckpoints(Request request) {
    RunConfig config = request.resolve();
    boolean small = config.model().lora().isPresent() || (EngineKind.of(config) != EngineKind.SCRIPT && !WorkerChoice.isLarge(config));
    return small && !config.settings().has("checkpoint.every")
        ? request.withGiven(request.given().withDerived("checkpoint.every", "10s", "a job's coordinator may be killed at any time"))
        : request;
  }

  @Override
  Optional<GatewayPlan> plan(OpenedRun run, boolean dryRun) throws IOException {
    return InvitedRun.plan(run.config(), null);
  }

  @Override
  RunFolder begin(OpenedRun run) throws IOException {
    claim.check();
    line.write(folder);
    return run.with(run.config(), folder).begin();
  }

  /** The folder stays, because other tasks watch it. */
  @Override
  void rollBack(OpenedRun run, RunFolder same) throws IOException {
    if (isSuperseded() || run.hasRecorded(folder)) {
      return;
    }
    if (begun) {
      run.rollBack(folder);
    } else {
      Platform.current().files().deleteIfExists(folder.config());
    }
    if (former.isPresent()) {
      former.get().write(folder);
    } else {
      Platform.current().files().deleteIfExists(JobLine.file(folder));
    }
  }

  @Override
  Optional<InvitedRun> invite(RunConfig config, RunFolder same) throws IOException {
    claim.check();
    return Optional.of(InvitedRun.prepareJob(config, folder));
  }

  @Override
  @Nullable Resumption resume(RunFolder same, StateCheckpoints checkpoints, StepBudget budget, Consumer<Notice> notices) throws IOException {
    checkpoints.adopt(claim);
    if (new CheckpointStore(folder.checkpoints(), 1).list().isEmpty()) {
      return null;
    }
    Optional<Resumption> resumed = Resumption.of(Resumption.newest(folder, checkpoints, notices), folder, checkpoints, budget);
    if (resumed.isEmpty()) {
      reason = RunEnd.FINISHED.reason();
      throw new NothingLeftException();
    }
    return resumed.get();
  }

  /** Each task has its own. */
  @Override
  void remember(Launch launch, RunFolder same) throws IOException {
    claim.check();
  }

  /** Others may read a job's output, so it has no invitation. */
  @Override
  List<String> joinLines(String address, InvitedRun run, RunFolder same) {
    return List.of("  cluster   " + address + ", which other tasks find in the run's folder",
        "  watch     " + SummaryPrinter.command("status", folder.path()));
  }

  @Override
  String resumeArguments(RunFolder same, List<String> repeated) {
    return "";
  }

  @Override
  void interrupt(Coordinator coordinator) {
    coordinator.stopAfterRounds();
  }

  @Override
  Summary finish(RecordedRun run, RunResult ended) throws IOException {
    claim.check();
    Summary summary = super.finish(run, ended);
    if (!run.monitor().divergenceReason().isEmpty()) {
      reason = Election.FAILED + ended.end().reason();
    } else if (ended.failure().isEmpty()) {
      reason = ended.end().reason();
    }
    return summary;
  }

  @Override
  public synchronized void close() throws IOException {
    heart.shutdown();
    claim.release(reason);
  }
}
