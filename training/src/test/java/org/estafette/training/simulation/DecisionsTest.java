package org.estafette.training.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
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
import org.estafette.memory.FlatVector;
import org.estafette.memory.Precision;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.feed.DataUse;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.record.Metric;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunParts;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Holds all decisions of some small simulations against those in {@code
 * src/test/resources/decisions}: each round's work and samples, each push's time and weight, and
 * each message about a worker. A change of structure must leave them as they are. After a change of
 * the rules, run this test with RECORD_DECISIONS=1, and read the difference.
 */
final class DecisionsTest {
  private static final int CONTEXT = 8;
  private static final int BATCH = 8;

  private static final String WEIGHT = " w=";

  private static final String COMMON =
      "tuning=on model.gpt.layers=1 model.gpt.width=16 model.gpt.heads=2 model.context=8"
          + " model.batch=8 tokens=7680 evaluation.every=1 evaluation.batches=1 checkpoint.every=1h"
          + " guard.norm-factor=off simulation.jitter=0.05 workers.count=3"
          + " workers.speeds=[1,0.7,0.2] ";

  private static final String POOR =
      " tokens=12800 exchange.codec=auto simulation.latency=200ms @upload=2e3 @download=8e3";
  private static final String OVERLAP = " exchange.overlap=auto";
  private static final String COME_AND_GO =
      " simulation.deaths=[{at:9,slot:1,downtime:12}]"
          + " simulation.nodes=[{at:5,speed:1.5},{at:14,speed:0.02}]";
  private static final String HOPELESS_LINE =
      " tokens=12800 exchange.codec=auto workers.count=2 workers.speeds=[1,0.8]"
          + " simulation.nodes=[{upload:30,download:1e5}]";

  private static final String MEMBERS =
      " tokens=19200 exchange.codec=auto workers.count=4 workers.speeds=[1,0.9,0.7,0.5]"
          + " simulation.parameters=150000000 simulation.latency=20ms @first-beside=true"
          + " @upload=3e7 @download=3e7 @coordinator-upload=3e7 @coordinator-download=3e7";
  private static final String FORMER = " tuning=off local-steps.count=3 ";

  @TempDir Path dir;

  static Stream<Arguments> cases() {
    Map<String, String> cases = new LinkedHashMap<>();
    for (String strategy : List.of("async", "sync", "gossip", "relay")) {
      cases.put(strategy + "-come-and-go", "strategy=" + strategy + COME_AND_GO);
    }
    for (String strategy : List.of("async", "sync")) {
      cases.put(strategy + "-poor-links", "strategy=" + strategy + POOR + OVERLAP);
      cases.put(strategy + "-hopeless-line", "strategy=" + strategy + HOPELESS_LINE + OVERLAP);
    }
    cases.put("direct-come-and-go", MEMBERS + OVERLAP + COME_AND_GO);
    cases.put("gossip-poor-links", "strategy=gossip" + POOR + " exchange.codec=none @upload=2e4");
    cases.put(
        "async-alone", "workers.count=1 workers.speeds=[1] simulation.latency=300ms" + OVERLAP);
    cases.put("async-epochs", "tokens= epochs=1.5 simulation.deaths=[{at:9,slot:0}]");
    cases.put("async-streamed", "data.stream=on" + COME_AND_GO);
    cases.put(
        "relay-epochs", "strategy=relay tokens= epochs=1.5 simulation.deaths=[{at:9,slot:0}]");
    cases.put("gossip-streamed", "strategy=gossip data.stream=on" + COME_AND_GO);
    cases.put("former-async", FORMER + COME_AND_GO);
    cases.put("former-sync", FORMER + "strategy=sync" + COME_AND_GO);
    cases.put(
        "former-gossip", FORMER + "strategy=gossip local-steps.schedule=by-cost" + COME_AND_GO);
    cases.put("former-by-speed", "outer.weight=by-speed" + POOR + OVERLAP + COME_AND_GO);
    cases.put("former-by-steps", "outer.weight=by-steps tokens= epochs=1.5" + COME_AND_GO);
    cases.put("former-relay", "outer.weight=by-speed strategy=relay simulation.latency=300ms");
    return cases.entrySet().stream().map(e -> Arguments.of(e.getKey(), e.getValue()));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("cases")
  void shouldBeThoseOnRecord(String name, String settings) throws Exception {
    List<String> decisions = new ArrayList<>();
    try (RunParts parts = open(settings);
        SimulatedRun run =
            new SimulatedRun(
                parts,
                new RunMonitor(parts.config().tokens(), metric -> note(metric, decisions)),
                null,
                HistoryListener.NONE,
                null,
                () -> new StandIn(parts.model().layout().length(), decisions),
                false)) {
      run.start();
      run.run(() -> false, _ -> {});
      assertThat(run.finished()).isTrue();
      ServerState end = run.model();
      decisions.add(line("end at %.3f after %d tokens", run.now(), end.tokens()));
    }
    Path file =
        Path.of(System.getProperty("estafette.root"), "training/src/test/resources/decisions")
            .resolve(name + ".txt");
    if (System.getenv("RECORD_DECISIONS") != null) {
      Files.write(file, decisions);
    }
    List<String> recorded = Files.readAllLines(file);
    for (int i = 0; i < Math.min(recorded.size(), decisions.size()); i++) {
      if (differOnlyByRounding(recorded.get(i), decisions.get(i))) {
        decisions.set(i, recorded.get(i));
      }
    }
    assertThat(file).hasContent(String.join("\n", decisions));
  }

  /** Weights follow from sums whose last digits depend on the processor. */
  private static boolean differOnlyByRounding(String one, String other) {
    String[] a = one.split(WEIGHT, -1);
    String[] b = other.split(WEIGHT, -1);
    return a.length == 2
        && b.length == 2
        && a[0].equals(b[0])
        && Math.abs(Double.parseDouble(a[1]) - Double.parseDouble(b[1])) < 0.0015;
  }

  private RunParts open(String more) throws IOException {
    StringBuilder text = new StringBuilder();
    new SplittableRandom(1).ints(80 * BATCH * CONTEXT, 'A', 'z').forEach(text::appendCodePoint);
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put("data.path", Files.writeString(dir.resolve("text.txt"), text).toString());
    settings.put("data.cache", dir.resolve("cache").toString());
    settings.put(
        "data.validation",
        Files.writeString(dir.resolve("other.txt"), "Another text. ".repeat(20)).toString());
    for (String setting : (COMMON + more).replace("@", "simulation.lines.").split(" +", 0)) {
      settings.put(setting.split("=", 2)[0], setting.split("=", 2)[1]);
    }
    settings.values().removeIf(String::isEmpty);
    return RunBuilder.open(
        ConfigReader.read(null, settings), DataUse.NEW, ReadProgress.NONE, _ -> {});
  }

  private static void note(Metric metric, List<String> decisions) {
    if (metric instanceof Metric.PushRecord p) {
      Object outcome =
          p.reason() == null ? p.outcome() : p.outcome() + " " + p.reason().split(":", 2)[0];
      decisions.add(line("%.3f %s %s%s%.3f", p.seconds(), p.worker(), outcome, WEIGHT, p.weight()));
    } else if (metric instanceof Metric.WorkerEvent e) {
      decisions.add(line("%.3f %s %s %s", e.seconds(), e.worker(), e.kind(), e.reason()));
    } else if (metric instanceof Metric.RunEvent e && e.text().contains("worker")) {
      decisions.add(line("%.3f %s", e.seconds(), e.text()));
    }
  }

  private static String line(String format, Object... values) {
    return String.format(Locale.ROOT, format, values).strip();
  }

  /**
   * Notes its orders. Its updates are partly alike and partly noise, and do not depend on the
   * model, so that no processor's rounding can change a later decision.
   */
  private static final class StandIn implements LocalTrainer {
    private static final double RATE = 1e-3;

    private final long dimension;
    private final List<String> decisions;
    private TrainOrder latest = new TrainOrder(1, 0, 0, 0, 1);

    StandIn(long dimension, List<String> decisions) {
      this.dimension = dimension;
      this.decisions = decisions;
    }

    @Override
    public TrainedRound train(TrainOrder order, BooleanSupplier interrupted) {
      latest = order;
      long samples = Math.round(order.share() * BATCH);
      decisions.add(
          line(
              "order %d x %d from %d:%x, schedule %.1f + %.2f",
              order.steps(),
              samples,
              order.shard(),
              order.shardStep(),
              order.scheduleStep(),
              order.scheduleStride()));
      return new TrainedRound(
          order.steps(), order.steps() * samples * CONTEXT, 1, 1, RATE * order.steps());
    }

    @Override
    public void pseudoGradient(FlatVector into) {
      long key = CounterRandom.key(latest.shard(), latest.shardStep());
      for (long i = 0; i < into.length(); i++) {
        double noise = CounterRandom.bits(key, i) >> 61;
        into.set(i, latest.steps() * ((i % 2 == 0 ? 1 : -1) + noise + 0.5) / (1 << 12));
      }
    }

    @Override
    public long dimension() {
      return dimension;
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
