package org.estafette.actor.server;

import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.TimerScheduler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.estafette.actor.control.EventLog;
import org.estafette.actor.control.LiveConfig;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.algorithm.ModelState;
import org.estafette.algorithm.server.ServerState;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.estafette.training.exchange.OptimizerSnapshot;
import org.estafette.training.fault.CrashInjection;
import org.estafette.training.monitor.RunControl.Reply;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.monitor.SavedCounters;
import org.estafette.training.run.StateCheckpoints;
import org.jspecify.annotations.Nullable;

/**
 * Writes checkpoints in the background, one at a time: at the configured interval and on request.
 * The interval counts from the last push that a checkpoint holds, since all later work is at risk.
 * Used by the actor's thread.
 */
final class CheckpointScheduler {
  private final ActorContext<ServerMessage> context;
  private final TimerScheduler<ServerMessage> timers;
  private final StateCheckpoints checkpoints;
  private final ModelStates model;
  private final RunMonitor monitor;
  private final EventLog log;
  private final LiveConfig config;
  private final Executor io;
  private final List<CompletableFuture<Reply>> requests = new ArrayList<>();
  private final List<CompletableFuture<Reply>> beingWritten = new ArrayList<>();

  /** Whether the interval is over, so that the next new version is saved. */
  private boolean elapsed;

  private long seenVersion;
  private long seenAt = System.nanoTime();
  private long writingSince;
  private boolean due;
  private boolean overdue;
  private boolean inProgress;
  private long savedVersion;
  private @Nullable Path newest;
  private String failure = "";
  private CompletableFuture<?> writing = CompletableFuture.completedFuture(null);

  CheckpointScheduler(
      ActorContext<ServerMessage> context,
      TimerScheduler<ServerMessage> timers,
      RunActor.Setup setup,
      ModelStates model,
      LiveConfig config,
      Executor io) {
    this.context = context;
    this.timers = timers;
    this.checkpoints = setup.checkpoints();
    this.model = model;
    this.monitor = setup.monitor();
    this.log = setup.log();
    this.config = config;
    this.io = io;
    this.savedVersion = monitor.now().version();
  }

  void startInterval() {
    elapsed = false;
    startInterval(Duration.ZERO);
  }

  private void startInterval(Duration passed) {
    Duration left = every().minus(passed);
    ServerMessage tick = new ServerMessage.CheckpointDue();
    timers.startTimerAtFixedRate(tick, tick, left.isPositive() ? left : Duration.ZERO, every());
  }

  private Duration every() {
    return config.now().output().checkpoint().every();
  }

  private static Duration since(long nanos) {
    return Duration.ofNanos(System.nanoTime() - nanos);
  }

  void intervalOver() {
    overdue = due;
    // If a write has lasted over half an interval, the next one is skipped to rest the disk.
    elapsed |= !inProgress || since(writingSince).compareTo(every().dividedBy(2)) < 0;
  }

  /** Completes {@code reply} when the next checkpoint is written. */
  void request(CompletableFuture<Reply> reply) {
    requests.add(reply);
    due = true;
  }

  /** Whether a checkpoint should begin now. Call this after each push. */
  boolean due() {
    long version = monitor.now().version();
    if (version != seenVersion) {
      seenVersion = version;
      seenAt = System.nanoTime();
    }
    due |= elapsed && !inProgress && version != savedVersion;
    return due && !inProgress;
  }

  /** Whether somebody waits for the checkpoint, or it has been due for a whole interval. */
  boolean urgent() {
    return overdue || isRequested();
  }

  boolean isRequested() {
    return !requests.isEmpty();
  }

  boolean inProgress() {
    return inProgress;
  }

  long savedVersion() {
    return savedVersion;
  }

  boolean hasFailed() {
    return !failure.isEmpty();
  }

  /** Writes the state as it is now, on another thread. */
  void write(ServerState live) {
    due = false;
    overdue = false;
    inProgress = true;
    elapsed = false;
    writingSince = System.nanoTime();
    startInterval(since(seenAt));
    CrashInjection.reached(CrashInjection.SAVING);
    beingWritten.addAll(requests);
    requests.clear();
    SequencedMap<String, FlatVector> held = new LinkedHashMap<>();
    List<Lease> leases = new ArrayList<>();
    live.vectors()
        .forEach((name, vector) -> {
          Lease lease = model.hold(vector);
          leases.add(lease);
          held.put(name, lease.vector());
        });
    ServerState state = live.with(held).holdingModel();
    ModelState model = state.model();
    SavedCounters counters = monitor.counters();
    checkpoints.optimizerSnapshot().ifPresent(snapshot -> snapshot.reserve(state.localSteps()));
    CompletableFuture<Path> written =
        CompletableFuture.supplyAsync(
            () -> {
              try {
                return checkpoints.write(state, counters);
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              } finally {
                checkpoints.optimizerSnapshot().ifPresent(OptimizerSnapshot::release);
                leases.forEach(Lease::close);
                if (model != null) {
                  model.close();
                }
              }
            },
            io);
    writing = written;
    context.pipeToSelf(
        written,
        (path, e) ->
            new ServerMessage.CheckpointDone(path, state.version(), e == null ? "" : reason(e)));
  }

  /**
   * Saves what can be saved, on this thread, because the actor stops before its run has ended. A
   * server that has been superseded is refused, as always.
   */
  void salvage() {
    writing.exceptionally(e -> null).join();
    try {
      ServerState state = model.salvage();
      if (state != null && state.version() > savedVersion) {
        log.saved(checkpoints.write(state, monitor.counters()).toString(), state.version());
      }
    } catch (IOException | RuntimeException e) {
      context.getLog().warn("no last checkpoint: {}", reason(e));
    }
  }

  private static String reason(Throwable e) {
    Throwable cause = e;
    while ((cause instanceof CompletionException || cause instanceof UncheckedIOException)
        && cause.getCause() != null) {
      cause = cause.getCause();
    }
    String message = cause.getMessage();
    return cause instanceof IOException && message != null ? message : cause.toString();
  }

  void done(ServerMessage.CheckpointDone m) {
    inProgress = false;
    CrashInjection.reached(CrashInjection.SAVED);
    newest = m.path();
    failure = m.failure();
    Reply outcome;
    if (newest != null) {
      log.saved(newest.toString(), m.version());
      savedVersion = m.version();
      outcome = new Reply.Done(newest.toString());
    } else {
      startInterval(); // Another try at once would fail too.
      log.notSaved(failure);
      context.getLog().error("checkpoint not written, training continues: {}", failure);
      outcome = new Reply.Failed("the checkpoint could not be written: " + failure);
    }
    beingWritten.forEach(reply -> reply.complete(outcome));
    beingWritten.clear();
  }

  RunResult result(RunEnd end) {
    return new RunResult(end, newest, failure);
  }
}
