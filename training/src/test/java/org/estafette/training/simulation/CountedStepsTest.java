package org.estafette.training.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigUtil;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.server.ServerState;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.algorithm.train.TrainerState;
import org.estafette.device.PendingCopy;
import org.estafette.history.HistoryListener;
import org.estafette.memory.Blocks;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.Precision;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.record.Metric;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunParts;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Each step that a run counts is in the model once, or is assigned again. Every step marks a block
 * of the model that no other touches and that the codecs carry exactly, so the final model shows
 * which steps it holds. A seed chooses the crowd, its lines and what happens to it.
 */
final class CountedStepsTest {
  /** Run it with -Dseeds=20 after a change to how pushes travel or are counted. */
  private static final int SEEDS = Integer.getInteger("seeds", 1);

  private static final int STEPS = 120;
  private static final int CONTEXT = 8;
  private static final double MARK = 0.01;

  /** The scheduler gives a very late push little weight, but never none. */
  private static final double LEAST_WEIGHT = 1e-4;

  private static final String COMMON =
      "tuning=on model.gpt.layers=5 model.gpt.width=64 model.gpt.heads=2 model.context=8"
          + " model.batch=1 epochs=1 workers.step-seconds=1.5 workers.timeout=20s"
          + " evaluation.every=1 evaluation.batches=1 evaluation.sample=0 checkpoint.every=15s"
          + " simulation.jitter=0.1 simulation.parameters=150000000 simulation.latency=20ms"
          + " guard.norm-factor=off exchange.codec=auto ";

  /** Peers send whole models, so theirs is smaller. */
  private static final String PEERS = "exchange.codec=none simulation.parameters=1000000 ";

  private static final String UNTUNED = "tuning=off local-steps.count=2 ";

  /** The ways in which updates travel. */
  enum Road {
    DIRECT("@first-beside=true"),
    THROUGH_SERVER("@guests=true"),
    SYNCHRONOUS("@guests=true strategy=sync"),
    FRAGMENTS("@guests=true exchange.codec=fragments exchange.overlap=false"),
    UNSCHEDULED(
        "@guests=true exchange.codec=fragments tuning=off local-steps.count=3 outer.rule=sgd"),
    TOP_K("@guests=true exchange.codec=top-k"),
    GOSSIP(PEERS + "strategy=gossip"),
    RELAY(PEERS + "strategy=relay"),
    OVERLAPPED_RING(PEERS + UNTUNED + "strategy=gossip topology.kind=ring gossip.overlap=true"),
    ASYNCHRONOUS_RELAY(PEERS + UNTUNED + "strategy=relay relay.asynchronous=true"),
    DIRECT_WITH_MAILBOX("@first-beside=true exchange.route=direct " + GatheringMailbox.SETTINGS),
    DIRECT_WITH_MOMENTUM("@first-beside=true exchange.route=direct mailbox=delayed-nesterov"),
    LONG_ROUNDS("@first-beside=true workers.step-seconds=8"),
    LONG_ROUNDS_OF_GUESTS("@first-beside=true @guests=true workers.step-seconds=16");

    final String settings;

    Road(String settings) {
      this.settings = settings;
    }

    boolean hasServer() {
      return !settings.startsWith(PEERS);
    }
  }

  enum Trouble {
    NONE,
    KILL,
    LEAVE,
    REFUSAL,
    POOR_NETWORK,
    FAILOVER,
    INTERRUPT,
    /** All workers but one die at once, as when their machine does. */
    KILLS,
    /** A round in the middle gives NaN. */
    DIVERGENCE
  }

  @TempDir Path dir;

  /** How often the step in the middle gives NaN. */
  private int divergences;

  private RunMonitor monitor;

  private final int[] trained = new int[STEPS];
  private final List<Metric> metrics = new ArrayList<>();

  static Stream<Arguments> cases() {
    return Stream.of(Road.values())
        .flatMap(road ->
            Stream.of(Trouble.values())
                // Synchronous workers have no timeout, because their channel loses nothing.
                .filter(trouble -> road != Road.SYNCHRONOUS || trouble != Trouble.POOR_NETWORK)
                .filter(trouble -> trouble != (road.hasServer() ? Trouble.KILLS : Trouble.FAILOVER))
                .flatMap(trouble ->
                    IntStream.range(0, SEEDS).mapToObj(seed -> Arguments.of(road, trouble, seed))));
  }

  @ParameterizedTest(name = "{0}, {1}, seed {2}")
  @MethodSource("cases")
  void theFinalModelShouldHaveEveryStep(Road road, Trouble trouble, int seed) throws Exception {
    SplittableRandom random =
        new SplittableRandom(CounterRandom.key(seed, road.ordinal(), trouble.ordinal()));
    double at = random.nextDouble(20, 60) * (road.name().startsWith("LONG") ? 4 : 1);
    int workers = random.nextInt(2, 6);
    int victim = random.nextInt(1, workers);
    String lines =
        "@upload=# @download=# @coordinator-upload=# @coordinator-download=# "
            .replace("#", "" + random.nextDouble(3e6, 12e6));
    String speeds =
        "workers.speeds=[1,"
            + random
                .doubles(workers - 1, 0.3, 1)
                .mapToObj(String::valueOf)
                .collect(Collectors.joining(","))
            + "] ";
    String who = "who = worker-" + victim + ", at = " + at;
    String fault =
        switch (trouble) {
          case KILL -> "{ kind = kill, " + who + ", downtime = 10 }";
          case KILLS ->
              IntStream.range(1, workers)
                  .mapToObj(slot ->
                      "{ kind = kill, who = worker-" + slot + ", at = " + at + ", downtime = 10 }")
                  .collect(Collectors.joining(","));
          case REFUSAL -> "{ kind = poison, " + who + ", venom = nan, seconds = 8 }";
          case POOR_NETWORK ->
              "{ kind = lose, probability = 0.05, at = 5, seconds = 1e6 }, { kind = kill, "
                  + who
                  + ", downtime = 10 }";
          case FAILOVER -> "{ kind = kill, who = server, at = " + at + ", downtime = 3 }";
          case NONE, LEAVE, INTERRUPT, DIVERGENCE -> "";
        };
    try (RunParts parts =
        open(
            COMMON
                + lines
                + speeds
                + "workers.count="
                + workers
                + " seed="
                + seed
                + " "
                + road.settings,
            fault)) {
      divergences = trouble == Trouble.DIVERGENCE ? 1 : 0;
      ServerState saved = null;
      if (trouble == Trouble.INTERRUPT) {
        try (SimulatedRun first = start(parts, null)) {
          first.run(() -> first.now() > at, _ -> {});
          first.end();
          saved = copy(first.model());
        }
      }
      try (SimulatedRun run = start(parts, saved)) {
        if (trouble == Trouble.LEAVE) {
          run.run(() -> run.now() > at, _ -> {});
          run.leave(victim);
        }
        run.run(() -> run.now() > 20_000, _ -> {});

        assertThat(run.finished()).isTrue();
        assertThat(run.model().localSteps()).isEqualTo(STEPS);
        double[] marks =
            marks(parts, Objects.requireNonNull(run.model().vectors().get(ServerState.PARAMETERS)));
        // The scheduler's momentum of long rounds carries a step further than its weight.
        double momentum = road == Road.UNSCHEDULED ? 1.01 : 1.5;
        // A peer's update weighs most if the peer is alone.
        double mostWeight =
            !road.hasServer()
                ? 1
                : metrics.stream()
                    .mapToDouble(m ->
                        m instanceof Metric.PushRecord push && push.weight() > 0
                            ? push.weight()
                            : 0)
                    .max()
                    .orElseThrow();
        assertThat(IntStream.range(0, STEPS).filter(step -> marks[step] < LEAST_WEIGHT))
            .as("the steps that the model lacks")
            .isEmpty();
        assertThat(
                IntStream.range(0, STEPS)
                    .filter(step -> marks[step] > momentum * mostWeight * trained[step]))
            .as("the steps that it has more often than they were trained")
            .isEmpty();
        // Members that a mailbox holds past their round miss the turns of their fragments.
        if (trouble == Trouble.NONE) {
          assertThat(IntStream.of(trained).sum())
              .as("the steps trained")
              .isLessThan(road == Road.DIRECT_WITH_MAILBOX ? STEPS * 3 / 2 : STEPS * 5 / 4);
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"strategy=gossip", "strategy=relay guard.quarantine-after=0"})
  void aBatchThatAlwaysGivesNanShouldEndARunOfPeers(String strategy) throws IOException {
    divergences = Integer.MAX_VALUE;
    try (RunParts parts = open(COMMON + PEERS + "workers.count=3 " + strategy, "");
        SimulatedRun run = start(parts, null)) {
      run.run(() -> run.now() > 20_000 || !monitor.divergenceReason().isEmpty(), _ -> {});

      assertThat(run.finished()).isFalse();
      assertThat(monitor.divergenceReason()).isNotEmpty();
    }
  }

  private SimulatedRun start(RunParts parts, @Nullable ServerState resume) {
    monitor = new RunMonitor(parts.config().tokens(), metrics::add);
    Layout layout = parts.model().layout();
    SimulatedRun run =
        new SimulatedRun(
            parts,
            monitor,
            null,
            HistoryListener.NONE,
            resume,
            () -> new Marking(layout, parts.feed().shards()),
            false);
    run.start();
    return run;
  }

  private static ServerState copy(ServerState state) {
    SequencedMap<String, FlatVector> copies = new LinkedHashMap<>();
    state
        .vectors()
        .forEach((name, vector) -> {
          Float32Vector copy = Float32Vector.allocate(vector.length());
          copy.copyFrom(vector);
          copies.put(name, copy);
        });
    return state.with(copies);
  }

  /** The settings are parted by spaces, and @ stands for the section of the lines. */
  private RunParts open(String more, String faults) throws IOException {
    StringBuilder text = new StringBuilder();
    new SplittableRandom(1).ints(STEPS * CONTEXT - 2, 'A', 'z').forEach(text::appendCodePoint);
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put("data.path", Files.writeString(dir.resolve("text.txt"), text).toString());
    settings.put("data.cache", dir.resolve("cache").toString());
    settings.put(
        "data.validation",
        Files.writeString(dir.resolve("other.txt"), "Another text. ".repeat(20)).toString());
    if (!faults.isEmpty()) {
      Path plan = Files.writeString(dir.resolve("faults.conf"), "faults.list = [" + faults + "]");
      settings.put("faults.enabled", "true");
      settings.put("faults.plan", ConfigUtil.quoteString(plan.toString()));
    }
    for (String setting : more.replace("@", "simulation.lines.").split(" +", 0)) {
      settings.put(setting.split("=", 2)[0], setting.split("=", 2)[1]);
    }
    return RunBuilder.open(ConfigReader.read(null, settings), ReadProgress.NONE, _ -> {});
  }

  /** Where the block of each step begins. Neighbouring steps lie in other fragments and slices. */
  private static long[] blocks(Layout layout) {
    long[] all =
        layout.tensors().stream()
            .flatMapToLong(tensor ->
                LongStream.range(0, tensor.size() / Blocks.SIZE)
                    .map(block -> tensor.offset() + block * Blocks.SIZE))
            .limit(STEPS)
            .toArray();
    return IntStream.range(0, STEPS).mapToLong(step -> all[step * 77 % STEPS]).toArray();
  }

  /** How far the block of each step has moved, in marks. */
  private static double[] marks(RunParts parts, FlatVector model) {
    Float32Vector initial = parts.model().initialParameters();
    return LongStream.of(blocks(parts.model().layout()))
        .mapToDouble(block ->
            LongStream.range(block, block + Blocks.SIZE)
                .mapToDouble(i -> (initial.get(i) - model.get(i)) / MARK)
                .average()
                .orElseThrow())
        .toArray();
  }

  /** Marks the blocks of its steps, whatever model it is given. */
  private final class Marking implements LocalTrainer {
    private final long length;
    private final long[] blocks;
    private final int shards;
    private int first;
    private int steps;

    Marking(Layout layout, int shards) {
      this.shards = shards;
      this.length = layout.length();
      this.blocks = blocks(layout);
    }

    @Override
    public TrainedRound train(TrainOrder order, BooleanSupplier interrupted) {
      first = Math.toIntExact(order.shardStep() * shards + order.shard());
      steps = 0;
      while (steps < order.steps() && !interrupted.getAsBoolean()) {
        trained[first + shards * steps++]++;
      }
      return new TrainedRound(steps, (long) CONTEXT * steps, 1, 1, 0.01 * steps);
    }

    @Override
    public void pseudoGradient(FlatVector into) {
      into.fill(0);
      for (int step = first; step < first + shards * steps; step += shards) {
        for (int i = 0; i < Blocks.SIZE; i++) {
          into.set(blocks[step] + i, MARK);
        }
        if (step == STEPS / 2 && trained[step] <= divergences) {
          into.set(0, Double.NaN);
        }
      }
    }

    @Override
    public long dimension() {
      return length;
    }

    @Override
    public Precision precision() {
      return Precision.FLOAT32;
    }

    @Override
    public void load(FlatVector parameters) {}

    @Override
    public void startOverlap() {}

    @Override
    public PendingCopy startBaseUpload(FlatVector x) {
      return PendingCopy.DONE;
    }

    @Override
    public void endOverlap() {}

    @Override
    public TrainerState state() {
      return new TrainerState(0, List.of());
    }

    @Override
    public void restore(TrainerState state) {}

    @Override
    public void close() {}
  }
}
