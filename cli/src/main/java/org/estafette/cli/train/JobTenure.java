package org.estafette.cli.train;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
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
import org.estafette.cli.job.Election;
import org.estafette.cli.job.JobLine;
import org.estafette.cli.job.SharedFolder;
import org.estafette.cli.job.TaskSettings;
import org.estafette.cli.node.Launch;
import org.estafette.cli.print.SummaryPrinter;
import org.estafette.notice.Notice;
import org.estafette.platform.Platform;
import org.estafette.training.checkpoint.CheckpointStore;
import org.estafette.training.checkpoint.ServerGenerations;
import org.estafette.training.config.Request;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.rule.Preset;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.feed.Datasets;
import org.estafette.training.feed.StepBudget;
import org.estafette.training.files.DataCheck;
import org.estafette.training.files.DataManifest;
import org.estafette.training.machine.WorkerChoice;
import org.estafette.training.plan.EngineKind;
import org.estafette.training.record.RunFolder;
import org.estafette.training.record.summary.Summary;
import org.estafette.training.run.StateCheckpoints;
import org.jspecify.annotations.Nullable;

/**
 * The time for which a task coordinates its job. It may have been frozen and replaced at any point,
 * so it checks its claim before it writes.
 */
final class JobTenure extends Tenure implements AutoCloseable {
  private static final String GONE = "its task has ended";

  private final ServerGenerations.Claim claim;
  private final RunFolder folder;
  private final JobLine line;
  private final Settings defaults;
  private final Optional<JobLine> former;
  private final boolean begun;
  private final ScheduledExecutorService heart =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("estafette-heartbeat").daemon().factory());
  private volatile String reason;
  private volatile boolean interrupted;

  /** The run has finished, but its last coordinator could not say so. */
  static final class NothingLeftException extends IOException {
    private static final long serialVersionUID = 1;
  }

  /** {@code formerEnd} says why the last coordinator ended, and holds until this one starts. */
  JobTenure(
      TrainingOptions options,
      ServerGenerations.Claim claim,
      RunFolder folder,
      JobLine line,
      Settings defaults,
      String formerEnd)
      throws IOException {
    super(options);
    this.claim = claim;
    this.reason = formerEnd.isEmpty() ? GONE : formerEnd;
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
    // A changed line must not make members of tasks that the run has kept as guests so far.
    Settings usual = defaults.filter(s -> !begun || !s.key().equals("gateway.direct"));
    Request request = asked.withGiven(asked.given().over(usual)).with(Preset.JOB);
    if (!begun) {
      return new RunStart(withCheckpoints(options.withModel(request)), folder.path(), null);
    }
    TrainingOptions applied = options;
    if (line.difference(folder).isEmpty()) {
      // The folder has the rest, and also what `estafette change` has changed since.
      applied = new TrainingOptions();
      applied.base = options.base;
      request =
          new Request(
              request.ofUser().filter(TaskSettings::isOwn),
              null,
              null,
              request.presets(),
              request.known(),
              request.found());
    }
    request =
        request
            .resuming(folder.config())
            .forgetting(former.map(JobLine::own).orElse(TaskSettings.OF_ONE_HOST));
    return new RunStart(
        applied.withModel(withSameShards(request)),
        null,
        folder,
        options.resume ? DataCheck.Occasion.RESUME : DataCheck.Occasion.TAKEOVER);
  }

  /** A task with another number of workers must not split the data anew. */
  private static Request withSameShards(Request request) {
    RunConfig before = request.asBegun();
    RunConfig now = request.resolve();
    return now.epochs().off()
            && !now.withoutServer()
            && now.hasDefault("shards.count")
            && !Datasets.sharesText(before)
            && now.shards().count() != before.shards().count()
        ? request.withGiven(
            request
                .given()
                .withDerived("shards.count", before.shards().count(), "the job began with so many"))
        : request;
  }

  private static Request withCheckpoints(Request request) {
    RunConfig config = request.resolve();
    boolean small =
        config.model().lora().isPresent()
            || (EngineKind.of(config) != EngineKind.SCRIPT && !WorkerChoice.isLarge(config));
    return small && !config.settings().has("checkpoint.every")
        ? request.withGiven(
            request
                .given()
                .withDerived(
                    "checkpoint.every", "10s", "a job's coordinator may be killed at any time"))
        : request;
  }

  @Override
  Optional<GatewayPlan> plan(OpenedRun run, boolean dryRun) throws IOException {
    RunConfig config = run.config();
    TaskSettings.refuseFixedParts(config.settings());
    if (EngineKind.of(config) == EngineKind.SCRIPT
        && config.withoutServer()
        && config.hasDefault("shards.count")) {
      throw new ConfigException(
          "--job with a program and without a server, but without shards.count (expected --set"
              + " shards.count=N for N workers in all: they would otherwise train on the same"
              + " batches)");
    }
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
      DataManifest.delete(folder);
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
  @Nullable Resumption resume(
      RunFolder same, StateCheckpoints checkpoints, StepBudget budget, Consumer<Notice> notices)
      throws IOException {
    checkpoints.adopt(claim);
    if (new CheckpointStore(folder.checkpoints(), 1).list().isEmpty()) {
      return null;
    }
    Optional<Resumption> resumed =
        Resumption.of(Resumption.newest(folder, checkpoints, notices), folder, checkpoints, budget);
    if (resumed.isEmpty()) {
      reason = RunEnd.FINISHED.reason();
      throw new NothingLeftException();
    }
    return resumed.get();
  }

  /** The former end no longer holds. No options are kept, since each task has its own. */
  @Override
  void started(Launch launch, RunFolder same) throws IOException {
    claim.check();
    reason = GONE;
  }

  @Override
  void checkHeld() throws IOException {
    claim.check();
  }

  /** Others may read a job's output, so it has no invitation. */
  @Override
  List<String> joinLines(String address, InvitedRun run, RunFolder same) {
    return List.of(
        "  cluster   " + address + ", which other tasks find in the run's folder",
        "  watch     " + SummaryPrinter.command("status", folder.path()));
  }

  @Override
  String resumeArguments(RunFolder same, List<String> repeated) {
    return "";
  }

  @Override
  void interrupt(Coordinator coordinator) {
    interrupted = !coordinator.result().isDone();
    coordinator.stopAfterRounds();
  }

  @Override
  Summary finish(RecordedRun run, RunResult ended) throws IOException {
    claim.check();
    Summary summary = super.finish(run, ended);
    if (!run.monitor().divergenceReason().isEmpty()) {
      reason = Election.FAILED + ended.end().reason();
    } else if (ended.finished() && interrupted) {
      // Without a summary, the next task makes up for the last validation.
      Platform.current().files().deleteIfExists(folder.summary());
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
