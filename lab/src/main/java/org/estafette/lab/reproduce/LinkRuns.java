package org.estafette.lab.reproduce;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.kernel.ComputeThreads;
import org.estafette.lab.experiment.Experiment;
import org.estafette.lab.reproduce.TimeAlone.End;
import org.estafette.memory.Layout;
import org.estafette.notice.Texts;
import org.estafette.platform.Platform;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunParts;
import org.jspecify.annotations.Nullable;

/**
 * Simulates the runs of an experiment on lines, each of them once and on one core, and measures
 * them against the fastest machine alone. Thread-safe.
 */
final class LinkRuns implements AutoCloseable {

  /** A crowd is first taken to gain this power of its whole speed. */
  private static final double LIKELY_POWER = 0.55;

  final String text;

  private final ExecutorService cores =
      Executors.newFixedThreadPool(Platform.current().machine().processors());

  /** Searches only wait for runs, so that they can all ask for theirs at once. */
  private final ExecutorService searches = Executors.newCachedThreadPool();

  private final Experiment.Effort effort;
  private final Experiment.Progress progress;
  private final @Nullable KeptRuns<End> kept;
  private final Map<Map<String, String>, Future<End>> started = new ConcurrentHashMap<>();

  /**
   * @param folder keeps finished runs; null to keep none
   */
  LinkRuns(
      String text, Experiment.Effort effort, Experiment.Progress progress, @Nullable Path folder) {
    this.text = text;
    this.effort = effort;
    this.progress = progress;
    this.kept = folder == null ? null : new KeptRuns<>(folder, End.class);
  }

  /** Begins a run, unless it has been begun or kept. */
  Future<End> start(String name, Map<String, String> settings) {
    return started.computeIfAbsent(
        Map.copyOf(settings), own -> cores.submit(() -> keptOrNew(name, new TreeMap<>(own))));
  }

  /** The same for a crowd, with a method's settings on top of the defaults. */
  Future<End> start(LinkCase links, Map<String, String> method, long seed) {
    Map<String, String> settings = links.settings(text, seed);
    settings.putAll(method);
    return start(
        links + (method.containsKey("strategy") ? ", " + method.get("strategy") : ""), settings);
  }

  private End keptOrNew(String name, SortedMap<String, String> settings) throws IOException {
    if (kept == null) {
      return simulate(name, settings);
    }
    Path file = kept.file(settings, !"1".equals(settings.get("workers.count")));
    Optional<End> before = kept.read(file);
    if (before.isPresent()) {
      return before.get();
    }
    End end = simulate(name, settings);
    kept.write(file, settings, end);
    return end;
  }

  private End simulate(String name, Map<String, String> settings) throws UnreadableDataException {
    try (var _ = ComputeThreads.use(1)) {
      VirtualRun run = VirtualRun.of(name, settings);
      progress.line(name + ", seed " + settings.get("seed") + ": " + run);
      // A run that has diverged loses every comparison.
      return new End(
          run.seconds(), Double.isNaN(run.loss()) ? Double.POSITIVE_INFINITY : run.loss());
    }
  }

  /** Searches have a seed of their own, or the luckiest setting would keep its luck. */
  long tuningSeed() {
    return effort.seed();
  }

  List<Long> seeds() {
    return seeds(effort.quick() ? 1 : 3);
  }

  List<Long> seeds(int count) {
    return LongStream.rangeClosed(1, count).mapToObj(i -> effort.seed() + i).toList();
  }

  Layout layout(LinkCase links) {
    RunConfig config = ConfigReader.read(null, links.settings(text, 0));
    try (RunParts parts = RunBuilder.open(config, ReadProgress.NONE, _ -> {})) {
      return parts.model().layout();
    } catch (UnreadableDataException e) {
      throw new IllegalStateException(e);
    }
  }

  /** The lone machine's time to the loss of a run with that method, divided by the run's time. */
  double speedup(LinkCase links, Map<String, String> method, LoneMachine alone, long seed) {
    End run = VirtualRun.await(start(links, method, seed));

    double likely = Math.pow(links.crowd().totalSpeed(), LIKELY_POWER);
    return Double.isFinite(run.loss())
        ? alone.secondsTo(run.loss(), seed, likely) / run.seconds()
        : 0;
  }

  /**
   * Begins to measure a method.
   *
   * @param method gives its settings, and may search for them
   */
  Future<Speedups> measure(
      LinkCase links, Supplier<Map<String, String>> method, LoneMachine alone, List<Long> seeds) {
    return searches.submit(() -> {
      Map<String, String> settings = method.get();
      return new Speedups(
          seeds.stream().map(seed -> speedup(links, settings, alone, seed)).toList(), settings);
    });
  }

  record Speedups(List<Double> ofSeeds, Map<String, String> settings) {

    double mean() {
      return ofSeeds.stream().mapToDouble(s -> s).average().orElseThrow();
    }

    @Override
    public String toString() {
      return ofSeeds.stream().map(s -> Texts.format("%.2f", s)).collect(Collectors.joining(", "));
    }
  }

  @Override
  public void close() {
    searches.shutdownNow();
    cores.shutdownNow();
  }
}
