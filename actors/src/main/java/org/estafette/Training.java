package org.estafette;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apiguardian.api.API;
import org.estafette.actor.cluster.Coordinator;
import org.estafette.actor.manage.Management;
import org.estafette.actor.server.RunResult;
import org.estafette.actor.session.InvitedRun;
import org.estafette.actor.session.JvmFlags;
import org.estafette.actor.session.MachineSetup;
import org.estafette.actor.session.OpenedRun;
import org.estafette.actor.session.PairedRun;
import org.estafette.actor.session.RecordedRun;
import org.estafette.actor.session.Resumption;
import org.estafette.actor.session.RunSecrets;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.training.monitor.RunControl;
import org.estafette.training.record.Metric;
import org.estafette.training.record.RunFolder;
import org.estafette.training.record.summary.Summary;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.jspecify.annotations.Nullable;

/** A run in progress. Thread-safe. */
@API(status = API.Status.STABLE)
public final class Training implements AutoCloseable {
  private static final String CALLER = "the program that started it";

  private final TrainingConfig config;
  private final Listeners audience;
  private final RunParts parts;
  private final RunFolder folder;
  private final RecordedRun record;
  private final Coordinator coordinator;
  private final ExecutorService listeners =
      Executors.newSingleThreadExecutor(task -> new Thread(task, "estafette-progress"));
  private final CompletableFuture<TrainingResult> result = new CompletableFuture<>();
  private volatile @Nullable RuntimeException listenerFailure;

  private Training(
      TrainingConfig config,
      RunParts parts,
      RunFolder folder,
      @Nullable Resumption resumed,
      boolean local,
      Consumer<Metric> observer)
      throws IOException {
    this.config = config;
    this.audience = new Listeners(config);
    this.parts = parts;
    this.folder = folder;
    StateCheckpoints checkpoints = RecordedRun.checkpoints(folder, parts);
    this.record =
        RecordedRun.open(
            folder, parts, checkpoints, resumed, observer.andThen(this::onMetric), config::report);
    try {
      int workers = parts.config().workers().count();
      this.coordinator =
          Coordinator.start(local ? record.plan(workers, 0) : record.plan(0, workers));
    } catch (RuntimeException e) {
      listeners.shutdown();
      record.close();
      throw e;
    }
  }

  /**
   * @param observer gets each metric, on the thread that decides on updates
   */
  static Training start(TrainingConfig config, Consumer<Metric> observer) throws IOException {
    JvmFlags.check();
    if (!JvmFlags.fast()) {
      config.report(
          "this JVM lacks some of the flags that make training fast; see docs/library.md");
    }
    MachineSetup setup = config.open();
    PairedRun.check(setup.run().config()).ifPresent(config::report);
    RunParts parts = setup.openParts(ReadProgress.NONE, config::report);
    OpenedRun run = setup.run();
    try {
      parts.engine().prepare();
      RunFolder folder = run.begin();
      try {
        InvitedRun invited = InvitedRun.prepare(parts.config(), folder).orElse(null);
        parts =
            parts.listeningAs(
                RunSecrets.prepare(invited == null ? parts.config() : invited.config(), folder));
        if (invited != null) {
          invited.plan().notes().forEach(config::report);
        }
        Resumption resumed =
            config.resumes()
                ? Resumption.read(
                    folder, RecordedRun.checkpoints(folder, parts), parts.budget(), config::report)
                : null;
        Training training = new Training(config, parts, folder, resumed, setup.local(), observer);
        training.begin();
        return training;
      } catch (IOException | RuntimeException e) {
        run.rollBack(folder);
        throw e;
      }
    } catch (IOException | RuntimeException e) {
      parts.close();
      throw e;
    }
  }

  private void begin() {
    new Thread(this::run, "estafette-run").start();
    // Return only once the run accepts commands. If it fails to start, its result says why.
    CompletableFuture.anyOf(coordinator.begun(), coordinator.result().exceptionally(e -> null))
        .join();
  }

  private void run() {
    try {
      TrainingResult ended = awaitAndRelease();
      RuntimeException failure = listenerFailure;
      if (failure != null) {
        result.completeExceptionally(failure);
      } else {
        result.complete(ended);
      }
    } catch (ExecutionException e) {
      result.completeExceptionally(e.getCause());
    } catch (Exception | Error e) {
      result.completeExceptionally(e);
    }
  }

  /** Waits for the run to end, and releases its resources before the result is published. */
  private TrainingResult awaitAndRelease() throws Exception {
    try (parts;
        record) {
      RunResult ended;
      try (coordinator) {
        ended = coordinator.result().get();
      } catch (ExecutionException e) {
        record.failed(e.getCause());
        throw e;
      } finally {
        listeners.shutdown();
      }
      Summary summary = record.finish(ended.checkpoint(), ended.end());
      while (!listeners.awaitTermination(1, TimeUnit.MINUTES)) {
        config.report("waiting for a listener that has not returned from its last call");
      }
      if (!ended.failure().isEmpty()) {
        throw new TrainingException("the last checkpoint could not be written: " + ended.failure());
      }
      if (!ended.finished() && !ended.stopped()) {
        throw new TrainingException("the run ended early: " + ended.reason());
      }
      return new TrainingResult(ended.finished(), folder.path(), ended.checkpoint(), summary);
    }
  }

  /** Called by the thread that decides on updates, which must not wait for a listener. */
  private void onMetric(Metric metric) {
    audience
        .call(metric, () -> record.monitor().now().budgetTokens())
        .ifPresent(call -> listeners.execute(() -> callListener(call)));
  }

  private void callListener(Runnable call) {
    if (listenerFailure != null) {
      return;
    }
    try {
      call.run();
    } catch (RuntimeException e) {
      listenerFailure = e;
      stop();
    }
  }

  RunControl.Reply inject(String fault) {
    return coordinator.control().fault(fault, CALLER).toCompletableFuture().join();
  }

  void thaw() {
    coordinator.thaw();
  }

  boolean ended() {
    return result.isDone();
  }

  long leased() {
    return coordinator.leased();
  }

  /** The run's folder. */
  public Path folder() {
    return folder.path();
  }

  /** The live dashboard, with its token; empty with {@code management.enabled = false}. */
  public Optional<URI> dashboard() {
    return Optional.ofNullable(coordinator.management())
        .map(url -> URI.create(Management.dashboard(url, parts.config().network().management())));
  }

  /**
   * Pauses the workers before their next step, and returns once they have paused.
   *
   * @throws IllegalStateException if the run has ended
   */
  public void pause() {
    awaitCommand(coordinator.control().pause(CALLER));
  }

  /**
   * Resumes after {@link #pause}.
   *
   * @throws IllegalStateException if the run has ended
   */
  public void resume() {
    awaitCommand(coordinator.control().resume(CALLER));
  }

  /**
   * Writes a checkpoint.
   *
   * @return its folder
   * @throws IllegalStateException if the run is ending, or the checkpoint cannot be written
   */
  public Path checkpoint() {
    return Path.of(awaitCommand(coordinator.control().checkpoint(CALLER)));
  }

  private static String awaitCommand(CompletionStage<RunControl.Reply> command) {
    RunControl.Reply outcome = command.toCompletableFuture().join();
    if (outcome instanceof RunControl.Reply.Done) {
      return outcome.detail();
    }
    throw new IllegalStateException(outcome.detail());
  }

  /** Asks the run to write a checkpoint and end. Does not block; see {@link #await}. */
  public void stop() {
    var unused = coordinator.control().stop(CALLER);
  }

  /** The run's result. Completes after its resources have been released. */
  public CompletableFuture<TrainingResult> result() {
    return result.copy();
  }

  /**
   * Waits for the end. Must not be called by a listener.
   *
   * @throws TrainingException if the run ended early without being stopped
   */
  public TrainingResult await() throws InterruptedException {
    try {
      return result.get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RuntimeException cause) {
        throw cause;
      }
      throw new CompletionException(e.getCause());
    }
  }

  /** Stops the run if necessary and waits for it to end, ignoring any failure. */
  @Override
  public void close() {
    if (!result.isDone()) {
      stop();
    }
    result.handle((ended, failure) -> ended).join();
  }
}
