package org.estafette.bench.relay;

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
import org.agrona.IoUtil;
import org.estafette.actor.cluster.Coordinator;
import org.estafette.actor.control.Origin;
import org.estafette.actor.session.RunSecrets;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.bench.Benchmarks;
import org.estafette.bench.Machine;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.record.RunFolder;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunParts;

/**
 * Compares a round of decentralised training (four workers in one JVM, H = 20, size M) with four
 * bare training loops that run in parallel.
 */
public final class RelayBench {
  private static final int WORKERS = 4;
  private static final int LOCAL_STEPS = 20;
  private static final int TOKENS_PER_STEP = 8 * 256;
  private static final double EXPECTED = 1.10;

  private RelayBench() {}

  /** Arguments: number of rounds (1) and strategies (relay,gossip). */
  public static void main(String[] args) throws Exception {
    int rounds = args.length > 0 ? Integer.parseInt(args[0]) : 1;
    List<String> strategies = List.of((args.length > 1 ? args[1] : "relay,gossip").split(","));
    int steps = rounds * LOCAL_STEPS;
    Map<String, Object> result = Benchmarks.report("relay");
    result.put("commit", Machine.commit());
    result.put("size", "M: 6 layers, 6 heads, 384 wide, context 256, batch 8");
    result.put("workers", WORKERS);
    result.put("local_steps", LOCAL_STEPS);
    result.put("rounds", rounds);
    double bare;
    try (RunParts parts = open("relay", steps)) {
      bare(parts, 1); // Warm-up for the JIT.
      bare = secondsOfRound(bare(parts, steps));
    }
    System.out.printf(Locale.ROOT, "bare loops: %.2f s per round%n", bare);
    result.put("bare_seconds_a_round", bare);
    for (String strategy : strategies) {
      try (RunParts parts = open(strategy, steps)) {
        double seconds = secondsOfRound(cluster(parts));
        System.out.printf(
            Locale.ROOT,
            "%s: %.2f s per round, %.3f of bare loops (expected <= %.2f)%n",
            parts.config().strategy(),
            seconds,
            seconds / bare,
            EXPECTED);
        result.put(strategy, parts.config().strategy());
        result.put(strategy + "_seconds_a_round", seconds);
        result.put(strategy + "_of_bare", seconds / bare);
      }
    }
    Benchmarks.write(Path.of("bench/results/relay.json"), result);
    System.exit(0);
  }

  /** Tokens per second of parallel bare training loops, one per worker. */
  private static double bare(RunParts parts, int steps) throws Exception {
    int workers = parts.config().workers().count();
    ExecutorService threads = Executors.newFixedThreadPool(workers);
    try {
      List<DeviceTrainer> trainers = new ArrayList<>();
      for (int i = 0; i < workers; i++) {
        DeviceTrainer trainer = parts.javaEngine().newTrainer();
        trainer.load(parts.model().initialParameters());
        trainers.add(trainer);
      }
      List<Callable<Long>> loops = new ArrayList<>();
      for (int i = 0; i < workers; i++) {
        DeviceTrainer trainer = trainers.get(i);
        TrainOrder order = new TrainOrder(steps, i, 0, 0, workers);
        loops.add(() -> trainer.train(order, () -> false).tokens());
      }
      long start = System.nanoTime();
      long tokens = 0;
      for (Future<Long> loop : threads.invokeAll(loops)) {
        tokens += loop.get();
      }
      double seconds = (System.nanoTime() - start) / 1e9;
      trainers.forEach(DeviceTrainer::close);
      return tokens / seconds;
    } finally {
      threads.shutdown();
    }
  }

  /**
   * Tokens per second of a cluster, from the first round to the last applied push or the last
   * average.
   */
  private static double cluster(RunParts parts) throws Exception {
    RunConfig config = parts.config();
    int workers = config.workers().count();
    Path folder = Files.createTempDirectory("estafette-relay");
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
        double[] atLastPush = new double[1];
        while (!coordinator.result().isDone()) {
          RunMonitor.Snapshot now = monitor.now();
          if (now.tokens() >= config.tokens() && atLastPush[0] == 0) {
            atLastPush[0] = now.trainingSeconds();
          }
          Thread.sleep(20);
        }
        coordinator.result().get();
        RunMonitor.Snapshot end = monitor.now();
        return end.tokens() / atLastPush[0];
      }
    } finally {
      IoUtil.delete(folder.toFile(), true);
    }
  }

  /** Seconds per round, from the total throughput of all workers. */
  private static double secondsOfRound(double tokensPerSecond) {
    return WORKERS * (double) LOCAL_STEPS * TOKENS_PER_STEP / tokensPerSecond;
  }

  private static RunParts open(String strategy, int steps) throws Exception {
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put("strategy", strategy);
    settings.put("topology.kind", strategy.equals("relay") ? "chain" : "ring");
    settings.put("tuning", "off");
    settings.put("workers.count", Integer.toString(WORKERS));
    settings.put("local-steps.count", Integer.toString(LOCAL_STEPS));
    settings.put("tokens", Long.toString((long) WORKERS * steps * TOKENS_PER_STEP));
    settings.put("relay.timeout", "10m");
    settings.put("gossip.timeout", "10m");
    settings.put("model.batch", "8");
    settings.put("model.gpt.layers", "6");
    settings.put("model.gpt.heads", "6");
    settings.put("model.gpt.width", "384");
    settings.put("model.context", "256");
    settings.put("data.max-bytes", "16MiB");
    // The final validation runs after the last average and is not measured.
    settings.put("evaluation.every", "1");
    settings.put("evaluation.batches", "1");
    settings.put("checkpoint.every", "1h");
    return RunBuilder.open(
        ConfigReader.read(null, settings), ReadProgress.NONE, System.out::println);
  }
}
