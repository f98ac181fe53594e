package org.estafette.lab.reproduce;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.apache.commons.io.function.Uncheck;
import org.estafette.kernel.ComputeThreads;
import org.estafette.lab.experiment.Experiment.Progress;
import org.estafette.notice.Notice;
import org.estafette.notice.Notices;
import org.estafette.notice.Texts;
import org.estafette.platform.Platform;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.model.BaseSettings;
import org.estafette.training.run.RunParts;
import org.jspecify.annotations.Nullable;

/**
 * Has {@code train} plan fine-tunes, and simulates each of them once: side by side, as far as cores
 * and memory allow. Thread-safe.
 *
 * @param <O> the outcome of a run, a record
 */
final class FineTunes<O> implements AutoCloseable {
  /** Simulates a run on the calling thread, until that is interrupted. */
  @FunctionalInterface
  interface Simulation<T> {
    T of(FineTunePlan plan) throws IOException;
  }

  private static final int MEGABYTE = 1 << 20;

  private final MachineSpeedup.Request request;
  private final Progress progress;
  private final Consumer<Notice> notices;
  private final Simulation<O> simulation;
  private final KeptRuns<O> kept;
  private final Map<List<?>, FineTunePlan> plans = new HashMap<>();
  private final Map<Path, CompletableFuture<O>> runs = new HashMap<>();
  private final ExecutorService pool =
      Executors.newFixedThreadPool(Platform.current().machine().processors());

  /** A third is left for the base and for planning, which would otherwise shrink the runs. */
  private final int megabytes =
      Math.clamp(Platform.current().memory().available() / 3 * 2 / MEGABYTE, 1, Integer.MAX_VALUE);

  private final Semaphore memory = new Semaphore(megabytes, true);

  /** Of the model's files, so that no run of another model in the same folder is taken. */
  private @Nullable Settings digest;

  FineTunes(
      MachineSpeedup.Request request,
      Progress progress,
      Class<O> outcome,
      Simulation<O> simulation) {
    this.simulation = simulation;
    this.request = request;
    this.progress = progress;
    this.notices = Notices.once(Notices.asLines(progress::line));
    this.kept = new KeptRuns<>(request.runs(), outcome);
  }

  /**
   * The shortest run of one machine that has so many steps. A longer run has larger steps, so the
   * tokens are raised until the steps suffice.
   */
  synchronized FineTunePlan ofSteps(int steps, long seed) {
    List<?> key = List.of(steps, seed);
    long tokens = steps;
    while (!plans.containsKey(key)) {
      try (RunParts parts = open(arguments(seed, "--tokens=" + tokens))) {
        tokens = FineTunePlan.chats(parts).tokens(0, steps, parts.config().model().stepBatch());
        if (parts.budget().steps() >= steps) {
          plans.put(key, plan(parts));
        }
      }
    }
    return Objects.requireNonNull(plans.get(key));
  }

  /** The run of one machine with these further options of {@code train}. */
  FineTunePlan alone(long seed, String... options) {
    return planned(arguments(seed, options));
  }

  /** The same with an invitation, and with the settings for several machines. */
  FineTunePlan invited(long seed, String... options) {
    List<String> arguments = arguments(seed, options);
    arguments.add("--set=gateway.enabled=true");
    request.settingsOfSeveral().forEach(setting -> arguments.add("--set=" + setting));
    return planned(arguments);
  }

  private List<String> arguments(long seed, String... options) {
    List<String> arguments = new ArrayList<>(request.arguments());
    arguments.addAll(List.of("--workers=1", "--threads=1", "--device=cpu", "--seed=" + seed));
    arguments.addAll(List.of(options));
    return arguments;
  }

  private synchronized FineTunePlan planned(List<String> arguments) {
    return plans.computeIfAbsent(
        arguments,
        _ -> {
          try (RunParts parts = open(arguments)) {
            return plan(parts);
          }
        });
  }

  private RunParts open(List<String> arguments) {
    return Uncheck.get(() -> request.planner().open(arguments, notices));
  }

  private FineTunePlan plan(RunParts parts) {
    if (digest == null) {
      digest = Uncheck.get(() -> BaseSettings.digest(parts.config()));
    }
    return FineTunePlan.of(parts).with(digest);
  }

  /**
   * Begins the run, unless it has been begun or kept.
   *
   * @param name for the line that reports its end
   */
  CompletableFuture<O> run(String name, FineTunePlan plan) {
    String label =
        Texts.format("%s, %,d tokens, seed %d: ", name, plan.tokens(), plan.config().seed());
    synchronized (runs) {
      return runs.computeIfAbsent(kept.file(plan), file -> begin(label, plan, file));
    }
  }

  private CompletableFuture<O> begin(String label, FineTunePlan plan, Path file) {
    Optional<O> before = Uncheck.get(() -> kept.read(file));
    before.ifPresent(outcome -> progress.line(label + outcome + " (kept from before)"));
    return before
        .map(CompletableFuture::completedFuture)
        .orElseGet(() -> CompletableFuture.supplyAsync(() -> simulate(label, plan, file), pool));
  }

  private O simulate(String label, FineTunePlan plan, Path file) {
    int workers = plan.config().workers().count() + plan.config().simulation().nodes().size();
    int need = Math.clamp(workers * plan.bytesOfWorker() / MEGABYTE, 1, megabytes);
    try (var _ = ComputeThreads.use(1)) {
      memory.acquire(need);
      try {
        O outcome = simulation.of(plan);
        kept.write(file, plan, outcome);
        progress.line(label + outcome);
        return outcome;
      } finally {
        System.gc(); // Only this frees the run's vectors, which lie outside the heap.
        memory.release(need);
      }
    } catch (IOException | InterruptedException e) {
      throw new CompletionException(e);
    }
  }

  /** Ends the runs that have not finished. */
  @Override
  public void close() {
    synchronized (runs) {
      pool.shutdownNow();
      runs.values().forEach(run -> run.cancel(false));
    }
    pool.close();
  }
}
