package org.estafette.actor.session;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.estafette.actor.cluster.Coordinator;
import org.estafette.actor.control.Origin;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.device.ProcessMemory;
import org.estafette.notice.Notice;
import org.estafette.platform.Platform;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.config.RunConfig;
import org.estafette.training.files.DataManifest;
import org.estafette.training.memory.MemoryEstimate;
import org.estafette.training.method.ConfiguredMethods;
import org.estafette.training.monitor.LossWatch;
import org.estafette.training.monitor.ModelHealth;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.process.LogWatch;
import org.estafette.training.record.Metric;
import org.estafette.training.record.MetricsRecorder;
import org.estafette.training.record.Report;
import org.estafette.training.record.RunFolder;
import org.estafette.training.record.summary.FineTuneResult;
import org.estafette.training.record.summary.MachineInfo;
import org.estafette.training.record.summary.Summary;
import org.estafette.training.record.summary.Verdict;
import org.estafette.training.record.summary.WorkerDoubt;
import org.estafette.training.record.tensorboard.TensorBoard;
import org.estafette.training.reward.RunRewards;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.estafette.training.score.Rewards;
import org.estafette.training.validation.Guessing;
import org.estafette.training.validation.RunJudge;
import org.jspecify.annotations.Nullable;

/** Records a run in its folder: metrics while it runs, summary and report at the end. */
public final class RecordedRun implements AutoCloseable {
  /** More than most summaries and reports take. */
  private static final long REPORT_BYTES = 1_000_000;

  private final RunFolder folder;
  private final RunParts parts;
  private final StateCheckpoints checkpoints;
  private final @Nullable Resumption resumed;
  private final List<Metric> past;
  private final MetricsRecorder metrics;
  private final LogWatch logs;
  private final TensorBoard board;
  private final RunMonitor monitor;
  private final boolean fenced;
  private final HealthyCheckpoint healthy;
  private @Nullable Rollback rollback;

  private RecordedRun(
      RunFolder folder,
      RunParts parts,
      StateCheckpoints checkpoints,
      @Nullable Resumption resumed,
      boolean fenced,
      Consumer<Metric> listener,
      Consumer<Notice> notices)
      throws IOException {
    this.folder = folder;
    this.parts = parts;
    this.checkpoints = checkpoints;
    this.resumed = resumed;
    this.fenced = fenced;
    this.past = resumed == null ? List.of() : resumed.past(folder);
    boolean hasBegun = folder.metrics().toFile().length() > 0;
    this.metrics = MetricsRecorder.open(folder.metrics());
    try {
      this.board =
          TensorBoard.open(
              parts.config().output().tensorboard(),
              folder,
              () -> System.currentTimeMillis() / 1e3,
              why -> notices.accept(Notice.plain(why)));
      Consumer<Metric> sink =
          board.after(metric -> {
            metrics.accept(metric);
            listener.accept(metric);
          });
      this.monitor =
          new RunMonitor(
              parts.config().tokens(),
              fenced
                  ? new FencedMetrics(
                      folder.checkpoints(), checkpoints::claimedGeneration, System::nanoTime, sink)
                  : sink);
      monitor.saveUnwritten(metrics::unwritten);
      monitor.activity().showWaitsOn(notices);
      monitor.findings().keepIn(folder);
      monitor.findings().follow(parts.dataset());
      monitor.findings().dataChanged(DataManifest.changes(folder));
      monitor.untrainedReport().compareWithGuessing(loss -> Guessing.judge(parts, loss));
      parts.rewards().ifPresent(this::report);
      this.healthy =
          new HealthyCheckpoint(
              folder, parts.config(), checkpoints.store(), monitor.lossWatch().health());
      checkpoints.store().describe(() -> healthy.attributes(!checkpoints.ofSecretData()));
      checkpoints.spare(() ->
          Stream.concat(monitor.doubts().goodVersions().stream(), healthy.spared().stream())
              .toList());
      if (parts.budget().estimated()) {
        monitor.work().budgetIsEstimated();
      }
      if (parts.budget().measuresTokens()) { // The scripts choose their batches themselves.
        monitor.follow(new IdenticalLosses(notices));
      }
      parts.protection().start(folder, parts.budget(), !fenced, notices);
      parts.protection().account().ifPresent(account -> monitor.report(account::fields));
      if (resumed != null) {
        ResumedRecords records = new ResumedRecords(folder, resumed, past);
        records.restore(monitor, metrics, board);
        records.setLaterBestAside(checkpoints, notices);
      } else if (fenced && hasBegun) { // A server takes over, and there is no checkpoint.
        metrics.goOnFrom(0, 0, past, List.of());
        board.goOnFrom(0, 0, past);
      }
      // A simulation finds its checkpoint itself.
      StoredCheckpoint from =
          resumed != null
              ? resumed.from()
              : fenced ? null : checkpoints.store().peekUpTo(Long.MAX_VALUE);
      if (from != null) {
        boolean harmed =
            monitor.lossWatch().formerVerdict().filter(RunJudge::findsHarm).isPresent();
        healthy.resume(from, monitor.now().trainLoss(), harmed, notices);
      }
    } catch (IOException | RuntimeException e) {
      metrics.close();
      throw e;
    }
    this.logs = LogWatch.of(folder.logs());
  }

  /**
   * Opens the records of a run.
   *
   * @param resumed the state to resume from; null for a new run
   * @param listener receives each metric once it is written, on the thread that decides on updates
   * @param notices receives warnings about the recording itself
   * @throws IOException if they cannot be written
   */
  public static RecordedRun open(
      RunFolder folder,
      RunParts parts,
      StateCheckpoints checkpoints,
      @Nullable Resumption resumed,
      Consumer<Metric> listener,
      Consumer<Notice> notices)
      throws IOException {
    return new RecordedRun(folder, parts, checkpoints, resumed, true, listener, notices);
  }

  /** Like {@link #open}, for a simulation: no other server can take over, so nothing is fenced. */
  public static RecordedRun simulated(
      RunFolder folder,
      RunParts parts,
      StateCheckpoints checkpoints,
      Consumer<Metric> listener,
      Consumer<Notice> notices)
      throws IOException {
    return new RecordedRun(folder, parts, checkpoints, null, false, listener, notices);
  }

  public static StateCheckpoints checkpoints(RunFolder folder, RunParts parts) throws IOException {
    int keep = parts.config().output().checkpoint().keep();
    StateCheckpoints checkpoints = parts.checkpoints(folder.checkpoints(), keep, folder.name());
    checkpoints.store().keepOlder(parts.config().output().checkpoint().older());
    return checkpoints;
  }

  /** Tells of the way back as soon as the run diverges, since it may be killed then. */
  public void onDivergence(Consumer<Rollback> listener) {
    LossWatch watch = monitor.lossWatch();
    AtomicBoolean told = new AtomicBoolean();
    monitor.follow(_ -> {
      boolean diverging = watch.isDiverging();
      if (!told.getAndSet(diverging) && diverging) {
        try {
          Optional.ofNullable(healthy.rollback()).ifPresent(listener);
        } catch (IOException e) {
          // The end of the run tries again, and reports the failure.
        }
      }
    });
  }

  /** The way back for a run that has {@linkplain #finish finished} diverged; otherwise null. */
  public @Nullable Rollback rollback() {
    return rollback;
  }

  private boolean ownsCheckpoints() throws IOException {
    return !fenced || checkpoints.isNewestServer();
  }

  private void makeRoom() {
    try {
      if (ownsCheckpoints()) {
        checkpoints.store().deleteUnspared();
        checkpoints.store().makeRoom(REPORT_BYTES);
      }
    } catch (IOException e) {
      // The summary may fit anyway, and it tells of checkpoints that could not be written.
    }
  }

  /** Adds the last healthy checkpoint to the verdict of a run that has diverged. */
  private Verdict withRollback(Verdict verdict, @Nullable Path last) throws IOException {
    ModelHealth health = monitor.lossWatch().health();
    if (monitor.lossWatch().isDiverging()
        || health.isFailing()
        || !monitor.divergenceReason().isEmpty()
        || (health.hasRisen() && RunJudge.findsHarm(verdict))) {
      rollback = healthy.rollback();
    } else if (health.isSteady()) {
      healthy.endedWell();
    }
    return rollback == null
        ? verdict
        : RunJudge.naming(
            verdict, relative(folder, rollback.checkpoint()), rollback.checkpoint().equals(last));
  }

  public RunMonitor monitor() {
    return monitor;
  }

  /**
   * A number for a start of a run. It names the run's shared memory, and a script may start two
   * runs within a millisecond.
   */
  public static long newNumber() {
    return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
  }

  /** The plan with which a coordinator starts the run, for workers here and in other JVMs. */
  public Coordinator.Plan plan(int here, int elsewhere) {
    return new Coordinator.Plan(
        newNumber(),
        parts,
        monitor,
        checkpoints,
        resumed == null ? null : resumed.state(),
        here,
        elsewhere,
        origin());
  }

  public Origin origin() {
    Origin origin =
        resumed == null
            ? new Origin(folder.name(), SoftwareVersions.own(), folder::writeConfig)
            : resumed.origin(folder, past);
    return origin.at(folder.path());
  }

  private void report(RunRewards rewards) {
    // Without samples, no text of the data is to reach the run's files or its dashboard.
    boolean shown =
        !checkpoints.ofSecretData() && parts.config().output().evaluation().sample() > 0;
    monitor.reportRewards(
        parts.config().model().stepBatch() * rewards.size().group(),
        shown ? rewards::latest : List::of);
  }

  /**
   * Writes summary.json and report.html at the end of the run, whose last checkpoint may be null.
   */
  public Summary finish(@Nullable Path checkpoint, RunEnd why) throws IOException {
    monitor.end();
    metrics.finish();
    RunConfig config = parts.config();
    RunMonitor.Snapshot end = monitor.now();
    FineTuneResult fineTune = monitor.fineTune();
    List<WorkerDoubt> doubts = new ArrayList<>();
    for (WorkerDoubt doubt : monitor.doubts().all()) {
      Long good = doubt.goodVersion();
      doubts.add(good == null ? doubt : doubt.withCheckpoint(lastGood(good, fineTune)));
      if (good != null && fineTune != null) {
        fineTune = fineTune.doubting(doubt.name());
      }
    }
    // The final model may have been measured on more data than the curve shows.
    FineTuneResult whole = fineTune != null && fineTune.complete() ? fineTune : null;
    Long estimate = parts.memory().map(MemoryEstimate::bytes).orElse(null);
    OptionalLong peak = ProcessMemory.peak();

    Summary summary =
        new Summary(
            config.strategy(),
            config.workers().count(),
            config.localSteps().count(),
            end.tokens(),
            end.totalSeconds(),
            end.totalTokensPerSecond(),
            end.trainLoss(),
            whole != null ? whole.after() : end.validated().validationLoss(),
            whole != null ? whole.accuracy() : end.validated().validationAccuracy(),
            end.updates().pushes(),
            end.updates().staleness(),
            ConfiguredMethods.gain(config),
            checkpoint == null ? null : relative(folder, checkpoint),
            config.seed(),
            end.version(),
            end.restarts(),
            end.updates().exchanges(),
            end.updates().wasted(),
            monitor.trainingLoss().byWorker(),
            monitor.summaryExtras(),
            Summary.versions(SoftwareVersions.all()),
            Summary.runningJdk(),
            MachineInfo.here(),
            fineTune,
            estimate,
            estimate != null && peak.isPresent() ? (Long) peak.getAsLong() : null,
            monitor.machines().links(),
            monitor.work().plannedTokens(),
            end.localSteps(),
            doubts,
            monitor.work().workerSteps(),
            monitor.work().otherDataSteps(),
            withRollback(
                RunJudge.judge(parts, monitor, why.whyStopped(), checkpoint != null), checkpoint),
            monitor.work().workerBatches(),
            monitor.sourceLosses());
    makeRoom();
    folder.writeSummary(summary);
    Report.write(folder.report(), folder);
    return summary;
  }

  /**
   * Writes the same for a run that a reward has ended, and returns its findings. After any other
   * exception it does nothing, because a summary would keep a standby server from taking over.
   */
  public List<String> failed(@Nullable Throwable cause) {
    try {
      if (!Rewards.isFatal(cause) || !ownsCheckpoints()) {
        return List.of();
      }
      StoredCheckpoint newest = checkpoints.latest().checkpoint();
      Path last =
          newest != null && newest.version() >= monitor.now().version() ? newest.folder() : null;
      Summary summary = finish(last, new RunEnd.Other("a reward has failed"));
      return Objects.requireNonNull(summary.verdict()).warnings();
    } catch (IOException e) {
      // The failure itself is reported next, and must not be hidden.
      return List.of("The summary could not be written: " + e.getMessage());
    }
  }

  /** A fine-tune's best checkpoint has been validated, so it is good whatever went into it. */
  private @Nullable String lastGood(long version, @Nullable FineTuneResult fineTune)
      throws IOException {
    FineTuneResult.Best best = fineTune == null ? null : fineTune.usefulBest();
    if (best != null) {
      return best.checkpoint();
    }
    Path earlier = checkpoints.upTo(version);
    return earlier == null ? null : relative(folder, earlier);
  }

  private static String relative(RunFolder folder, Path checkpoint) {
    Path relative = folder.path().toAbsolutePath().relativize(checkpoint.toAbsolutePath());
    return Platform.current().fileNames().withSlashes(relative);
  }

  @Override
  public void close() throws IOException {
    try (metrics;
        logs) {
      board.close();
    }
  }
}
