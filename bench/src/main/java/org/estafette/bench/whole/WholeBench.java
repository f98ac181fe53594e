package org.estafette.bench.whole;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.ToDoubleFunction;
import org.agrona.IoUtil;
import org.estafette.actor.cluster.Coordinator;
import org.estafette.actor.control.Origin;
import org.estafette.actor.session.RunSecrets;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.bench.Benchmarks;
import org.estafette.bench.Machine;
import org.estafette.notice.Require;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.record.RunFolder;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunParts;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Compares the tokens per second of {@code train} with those of bare training loops that take the
 * same steps in the same JVM; by default with two workers, H = 20 and size M.
 *
 * <pre>
 * dev/bench whole 4 2
 * dev/bench whole 6 2 --workers 1 --local-steps 50 --size GPT2 --device cuda:0 --precision bfloat16 --overlap
 * </pre>
 *
 * <p>The first round of each side is excluded, because a cluster that has just started loads and
 * compiles its own code on the cores that train. The ratio including the first rounds is reported
 * too.
 */
@Command(
    name = "dev/bench whole",
    description = "Compares a cluster's tokens per second with those of bare training loops.",
    mixinStandardHelpOptions = true)
public final class WholeBench implements Callable<Integer> {
  private enum Size {
    S(4, 4, 128, 128, 8),
    M(6, 6, 384, 256, 8),
    /** The layers of GPT-2 124M with a byte vocabulary. */
    GPT2(12, 12, 768, 1024, 16);

    final int layers;
    final int heads;
    final int width;
    final int context;
    final int batch;

    Size(int layers, int heads, int width, int context, int batch) {
      this.layers = layers;
      this.heads = heads;
      this.width = width;
      this.context = context;
      this.batch = batch;
    }

    String describe(int ofBatch) {
      return "%s: %d layers, %d heads, %d wide, context %d, batch %d"
          .formatted(this, layers, heads, width, context, ofBatch);
    }
  }

  @Parameters(index = "0", defaultValue = "3", description = "Rounds per worker and turn (3).")
  private int rounds;

  @Parameters(index = "1", defaultValue = "2", description = "Turns (2).")
  private int turns;

  @Option(names = "--workers", defaultValue = "2", description = "Number of workers (2).")
  private int workers;

  @Option(names = "--local-steps", defaultValue = "20", description = "Local steps per round (20).")
  private int localSteps;

  @Option(names = "--size", defaultValue = "M", description = "${COMPLETION-CANDIDATES} (M).")
  private Size size = Size.M;

  @Option(names = "--batch", description = "Sequences per step; the default depends on the size.")
  private int batch;

  @Option(names = "--device", defaultValue = "cpu", description = "cpu or cuda:N (cpu).")
  private String device = "";

  @Option(
      names = "--precision",
      defaultValue = "float32",
      description = "float32, or bfloat16 on a GPU (float32).")
  private String precision = "";

  @Option(names = "--overlap", description = "Overlap training and exchange (exchange.overlap).")
  private boolean overlap;

  @Option(names = "--out", description = "File for the result (${DEFAULT-VALUE}).")
  private Path out = Path.of("bench/results/whole.json");

  private int tokensPerStep;

  private WholeBench() {}

  public static void main(String[] args) {
    System.exit(new CommandLine(new WholeBench()).execute(args));
  }

  private RunConfig config() {
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put("tuning", "off");
    settings.put("workers.count", Integer.toString(workers));
    settings.put("local-steps.count", Integer.toString(localSteps));
    // Both sides must take the same number of steps, regardless of their speed.
    settings.put("local-steps.dynamic", "false");
    settings.put("tokens", Long.toString((long) workers * rounds * localSteps * tokensPerStep));
    settings.put("model.batch", Integer.toString(batch));
    settings.put("model.gpt.layers", Integer.toString(size.layers));
    settings.put("model.gpt.heads", Integer.toString(size.heads));
    settings.put("model.gpt.width", Integer.toString(size.width));
    settings.put("model.context", Integer.toString(size.context));
    settings.put("data.max-bytes", "16MiB");
    // The final validation runs after the last push and is not measured.
    settings.put("evaluation.every", "1");
    settings.put("evaluation.batches", "1");
    settings.put("checkpoint.every", "1h");
    settings.put("device", '"' + device + '"');
    settings.put("compute.precision", precision);
    settings.put("exchange.overlap", Boolean.toString(overlap));
    return ConfigReader.read(null, settings);
  }

  @Override
  public Integer call() throws Exception {
    Require.argument(rounds >= 2, "rounds=%s (expected >= 2: the first is a warm-up)", rounds);
    batch = batch > 0 ? batch : size.batch;
    tokensPerStep = batch * size.context;
    RunConfig config = config();
    List<Rates> bare = new ArrayList<>();
    List<Rates> cluster = new ArrayList<>();
    CpuUse use = new CpuUse();
    try (RunParts parts = RunBuilder.open(config, ReadProgress.NONE, System.out::println)) {
      bare(parts, 1, 2); // Warm-up for the JIT.
      for (int turn = 0; turn < turns; turn++) {
        bare.add(bare(parts, rounds, localSteps));
        cluster.add(cluster(config, parts, use));
        System.out.printf(
            Locale.ROOT,
            "turn %d: bare loops %,.0f tokens/s, train %,.0f tokens/s, ratio %.3f%n",
            turn + 1,
            bare.getLast().steady(),
            cluster.getLast().steady(),
            cluster.getLast().steady() / bare.getLast().steady());
      }
    }
    double ratio = sum(cluster, Rates::steady) / sum(bare, Rates::steady);
    use.print();
    System.out.printf(
        Locale.ROOT,
        "train is %.3f of %d bare loops (expected >= %s)%n",
        ratio,
        workers,
        overlap ? "0.98" : "0.97");
    Map<String, Object> result = Benchmarks.report("whole");
    result.put("commit", Machine.commit());
    result.put("device", device);
    result.put("precision", precision);
    result.put("overlap", overlap);
    result.put("size", size.describe(batch));
    result.put("workers", workers);
    result.put("local_steps", localSteps);
    result.put("rounds_of_each_worker", rounds);
    result.put("left_out", "the first round of each worker, on both sides");
    result.put("bare_tokens_per_second", bare.stream().map(Rates::steady).toList());
    result.put("train_tokens_per_second", cluster.stream().map(Rates::steady).toList());
    result.put("train_of_bare", ratio);
    result.put("bare_with_first_round", bare.stream().map(Rates::overall).toList());
    result.put("train_with_first_round", cluster.stream().map(Rates::overall).toList());
    result.put(
        "train_of_bare_with_first_round", sum(cluster, Rates::overall) / sum(bare, Rates::overall));
    result.put("cores_used_beside_training", use.processors());
    Benchmarks.write(out, result);
    return 0;
  }

  /**
   * Tokens per second.
   *
   * @param overall over all rounds
   * @param steady without the first rounds
   */
  private record Rates(double overall, double steady) {}

  private static double sum(List<Rates> rates, ToDoubleFunction<Rates> which) {
    return rates.stream().mapToDouble(which).sum();
  }

  /** Measures parallel bare loops of {@code rounds} rounds with {@code steps} steps each. */
  private Rates bare(RunParts parts, int rounds, int steps) throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(workers);
    List<DeviceTrainer> trainers = new ArrayList<>();
    try {
      for (int i = 0; i < workers; i++) {
        DeviceTrainer trainer = parts.javaEngine().newTrainer();
        trainer.load(parts.model().initialParameters());
        trainers.add(trainer);
      }
      RoundTimer timer = new RoundTimer((long) workers * steps * tokensPerStep);
      List<Callable<Void>> loops = new ArrayList<>();
      for (int i = 0; i < workers; i++) {
        DeviceTrainer trainer = trainers.get(i);
        int shard = i;
        loops.add(() -> {
          for (int r = 0; r < rounds; r++) {
            long from = (long) r * steps;
            TrainOrder order = new TrainOrder(steps, shard, from, workers * from, workers);
            timer.add(trainer.train(order, () -> false).tokens());
          }
          return null;
        });
      }
      timer.start();
      for (Future<Void> loop : threads.invokeAll(loops)) {
        loop.get();
      }
      return timer.rates();
    } finally {
      trainers.forEach(DeviceTrainer::close);
      threads.shutdown();
    }
  }

  /** Records when the first and the last rounds ended. */
  private static final class RoundTimer {
    private final long firstRounds;
    private long tokens;
    private long start;
    private long firstRoundsEnd;
    private long end;

    RoundTimer(long firstRounds) {
      this.firstRounds = firstRounds;
    }

    void start() {
      start = System.nanoTime();
    }

    synchronized void add(long more) {
      tokens += more;
      end = System.nanoTime();
      if (firstRoundsEnd == 0 && tokens >= firstRounds) {
        firstRoundsEnd = end;
      }
    }

    synchronized Rates rates() {
      return new Rates(
          1e9 * tokens / (end - start), 1e9 * (tokens - firstRounds) / (end - firstRoundsEnd));
    }
  }

  /** Measures a cluster from its first round to the last applied push. */
  private Rates cluster(RunConfig config, RunParts parts, CpuUse use) throws Exception {
    Path folder = Files.createTempDirectory("estafette-whole");
    try {
      RunMonitor monitor = new RunMonitor(config.tokens(), metric -> {});
      Coordinator.Plan plan =
          new Coordinator.Plan(
              System.nanoTime(),
              parts.listeningAs(RunSecrets.prepare(config, RunFolder.createAt(folder))),
              monitor,
              parts.checkpoints(folder.resolve("checkpoints"), 1, "whole"),
              null,
              workers,
              0,
              Origin.none(parts.config().name()));
      try (Coordinator coordinator = Coordinator.start(plan)) {
        double firstRoundsEnd = 0;
        long firstRoundsTokens = 0;
        double last = 0;
        double lastUpdate = 0;
        long firstRounds = (long) workers * localSteps * tokensPerStep;
        while (!coordinator.result().isDone()) {
          RunMonitor.Snapshot now = monitor.now();
          if (firstRoundsEnd == 0 && now.tokens() >= firstRounds) {
            firstRoundsEnd = now.trainingSeconds();
            lastUpdate = firstRoundsEnd;
            firstRoundsTokens = now.tokens();
            use.begin();
          }
          if (last == 0 && now.tokens() >= config.tokens()) {
            last = now.trainingSeconds();
          }
          if (firstRoundsEnd > 0 && last == 0 && now.trainingSeconds() - lastUpdate >= 2) {
            lastUpdate = now.trainingSeconds();
            use.update(lastUpdate - firstRoundsEnd);
          }
          Thread.sleep(50);
        }
        coordinator.result().get();
        long tokens = monitor.now().tokens();
        return new Rates(tokens / last, (tokens - firstRoundsTokens) / (last - firstRoundsEnd));
      }
    } finally {
      IoUtil.delete(folder.toFile(), true);
    }
  }
}
