package org.estafette.lab.reproduce;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.lab.experiment.Experiment;
import org.estafette.memory.Layout;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunParts;

/** Trains a tiny GPT over poor links, and measures that against the fastest machine alone. */
final class LinkRuns implements AutoCloseable {
  static final String MODEL =
      "A GPT of one layer, " + Crowd.WIDTH + " wide, with a context of 32 and a batch of 4";

  private static final int BATCH = 4;

  /** The lone machine's runs, as multiples of the usual length. */
  private static final List<Double> LENGTHS =
      List.of(1 / 64.0, 1 / 16.0, 0.25, 0.5, 1.0, 2.0, 4.0, 8.0);

  private final ExecutorService pool =
      Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors());
  private final String text;
  private final int steps;
  private final Experiment.Effort effort;
  private final Layout layout;
  private final Map<Long, Baseline> alone = new HashMap<>();

  /** Tunes the lone machine's rate for each length, and runs it for all seeds. */
  LinkRuns(String text, Experiment.Effort effort, Experiment.Progress progress) {
    this.text = text;
    this.effort = effort;
    this.steps = effort.quick() ? 250 : 1000;
    this.layout = VirtualRun.await(pool.submit(this::readLayout));
    BatchAndRate setting = new BatchAndRate(BATCH, 0);
    for (double length : LENGTHS) {
      long sequences = Math.round(length * steps) * BATCH;
      Map<BatchAndRate, Future<VirtualRun>> tried = new HashMap<>();
      setting =
          setting.search(
              BatchAndRate::otherRates,
              rate -> tried.computeIfAbsent(rate, _ -> alone(tuningSeed(), rate, sequences)));
      Map<Long, Future<VirtualRun>> runs =
          new HashMap<>(Map.of(tuningSeed(), Objects.requireNonNull(tried.get(setting))));
      for (long seed : seeds()) {
        runs.put(seed, alone(seed, setting, sequences));
      }
      runs.forEach((seed, run) ->
          alone.computeIfAbsent(seed, _ -> new Baseline()).add(VirtualRun.await(run)));
      progress.line(
          String.format(
              Locale.ROOT,
              "one machine, %,d steps: rate %.2g, %s",
              sequences / BATCH,
              setting.rate(),
              VirtualRun.await(Objects.requireNonNull(tried.get(setting)))));
    }
  }

  private Layout readLayout() throws UnreadableDataException {
    RunConfig config =
        ConfigReader.read(null, Crowd.equal(1).settings(text, 0, BATCH, BATCH, Map.of()));
    try (RunParts parts = RunBuilder.open(config, ReadProgress.NONE, _ -> {})) {
      return parts.model().layout();
    }
  }

  private Future<VirtualRun> alone(long seed, BatchAndRate setting, long sequences) {
    return pool.submit(() -> Crowd.alone(text, seed, setting, sequences, BATCH));
  }

  /** Searches have a seed of their own, or the luckiest setting would keep its luck. */
  long tuningSeed() {
    return effort.seed();
  }

  List<Long> seeds() {
    return LongStream.rangeClosed(1, effort.quick() ? 1 : 3)
        .mapToObj(i -> effort.seed() + i)
        .toList();
  }

  Layout layout() {
    return layout;
  }

  /** Trains on what the crowd can compute during the usual length, and returns the speedup. */
  double speedup(LinkCase links, Map<String, String> method, long seed) {
    Map<String, String> settings = new HashMap<>(links.settings(Float.BYTES * layout.length()));
    settings.putAll(method);
    long sequences = Math.round(links.crowd().totalSpeed() * steps) * BATCH;
    try {
      VirtualRun run = links.crowd().train(text, seed, BATCH, sequences, settings);
      return Double.isFinite(run.loss())
          ? Objects.requireNonNull(alone.get(seed)).secondsTo(run.loss()) / run.seconds()
          : 0;
    } catch (UnreadableDataException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * Starts the runs of all seeds.
   *
   * @param method gives the settings, on the thread of these runs
   */
  Future<Speedups> start(LinkCase links, Supplier<Map<String, String>> method) {
    return pool.submit(() -> {
      Map<String, String> settings = method.get();
      return new Speedups(
          seeds().stream().map(seed -> speedup(links, settings, seed)).toList(), settings);
    });
  }

  record Speedups(List<Double> ofSeeds, Map<String, String> settings) {
    double mean() {
      return ofSeeds.stream().mapToDouble(s -> s).average().orElseThrow();
    }

    @Override
    public String toString() {
      return ofSeeds.stream()
          .map(s -> String.format(Locale.ROOT, "%.2f", s))
          .collect(Collectors.joining(", "));
    }
  }

  @Override
  public void close() {
    pool.shutdownNow();
  }
}
