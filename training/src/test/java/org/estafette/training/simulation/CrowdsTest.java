package org.estafette.training.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.record.Metric;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.estafette.training.run.TinyRuns;
import org.estafette.training.text.Json;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Unequal and bad machines with the choices of tuning, on a tiny GPT. */
final class CrowdsTest {
  private static final int TOKENS_OF_SEQUENCE = 16;

  @TempDir Path dir;
  private final List<Metric> metrics = new ArrayList<>();
  private final Set<String> reasons = new HashSet<>();

  private RunParts parts(String settings, String faults) throws IOException {
    Map<String, String> all =
        TinyRuns.settings(
            TinyRuns.text(dir),
            ("tuning=on model.batch=1 tokens=6400 evaluation.sample=0 evaluation.batches=32 "
                    + settings)
                .split("[ =]"));
    all.remove("local-steps.count");
    all.remove("inner.rate");
    if (all.containsKey("epochs")) {
      all.remove("tokens");
    }
    if (!faults.isEmpty()) {
      Path plan = Files.writeString(dir.resolve("faults.conf"), "faults.list = [{" + faults + "}]");
      all.putAll(Map.of("faults.enabled", "true", "faults.plan", Json.line(plan.toString())));
    }
    return RunBuilder.open(ConfigReader.read(null, all), ReadProgress.NONE, _ -> {});
  }

  private record End(
      double loss, double seconds, long tokens, long steps, String whyLastIsUnused) {}

  private End run(String settings) throws IOException {
    return run(settings, "");
  }

  private End run(String settings, String faults) throws IOException {
    metrics.clear();
    try (RunParts parts = parts(settings, faults)) {
      RunMonitor monitor = new RunMonitor(parts.config().tokens(), metrics::add);
      SimulatedRun run = new SimulatedRun(parts, monitor);
      End end;
      try (run) {
        run.start();
        end = finish(run, monitor, parts);
      }
      assertThat(run.leaks()).isNull();
      return end;
    }
  }

  private End finish(SimulatedRun run, RunMonitor monitor, RunParts parts) {
    run.run(
        () -> {
          reasons.add(run.whyUnused(PeerId.worker(1)));
          return run.now() > 1e5;
        },
        _ -> {});
    assertThat(run.finished()).isTrue();
    run.validate();
    RunMonitor.Snapshot end = monitor.now();
    assertThat(run.model().localSteps()).isEqualTo(end.localSteps());
    return new End(
        Objects.requireNonNull(end.validated().validationLoss()),
        run.now(),
        end.tokens(),
        end.localSteps(),
        run.whyUnused(PeerId.worker(parts.config().workers().count() - 1)));
  }

  private static String tail(int others, double speed) {
    return " workers.count="
        + (1 + others)
        + " workers.speeds=[1"
        + ("," + speed).repeat(others)
        + "]";
  }

  @ParameterizedTest
  @ValueSource(strings = {"async", "sync", "gossip", "relay"})
  void machinesThatAreFarTooSlowShouldWaitAndBeToldWhy(String strategy) throws IOException {
    End end = run("strategy=" + strategy + tail(7, 0.02));

    assertThat(end.seconds()).as("the fast one needs 400").isLessThan(415);
    assertThat(end.loss()).isLessThan(1);
    assertThat(end.whyLastIsUnused()).startsWith("its step takes 50.0 times as long");
  }

  @ParameterizedTest
  @ValueSource(strings = {"async", "sync", "gossip", "relay"})
  void manySlowMachinesShouldWaitOnlyInARunThatIsTooShortForThem(String strategy)
      throws IOException {
    End brief = run("strategy=" + strategy + tail(47, 0.2));
    End longer = run("tokens=12800 strategy=" + strategy + tail(47, 0.2));

    // With all of them, this run would learn less than the fastest alone does in the same time.
    assertThat(brief.seconds())
        .as("400 alone, and 38 with all")
        .isBetween(
            strategy.equals("async") ? 150.0 : 395.0, strategy.equals("async") ? 200.0 : 415.0);
    assertThat(reasons).anyMatch(why -> why.startsWith("its step takes 5.0 times as long"));
    assertThat(longer.seconds()).as("800 alone, and 77 with all").isLessThan(100);
  }

  @ParameterizedTest
  @ValueSource(strings = {"gossip", "relay"})
  void aGraphForAFewShouldTakeOnlyEightAndRefillTheirPlaces(String strategy) throws IOException {
    String joining = " simulation.nodes=[" + "{at:0,speed:1},".repeat(14) + "]";
    End end =
        run(
            "tokens=25600 strategy=" + strategy + tail(1, 1) + joining,
            "kind=kill, who=worker-0, at=20, downtime=1e6");

    assertThat(end.seconds()).as("200 with eight, and 226 with seven").isBetween(190.0, 215.0);
    assertThat(end.loss()).isLessThan(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"async", "sync", "gossip", "relay"})
  void theyShouldTakeOverWhenTheFastOneIsGone(String strategy) throws IOException {
    End end =
        run(
            "strategy=" + strategy + tail(5, 0.02),
            "kind=kill, who=worker-0, at=300, downtime=1e6");

    assertThat(end.loss()).isLessThan(1);
    assertThat(end.whyLastIsUnused()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"sync", "gossip"})
  void aMachineThatWasSlowForAWhileShouldReturn(String strategy) throws IOException {
    End end =
        run(
            "tokens=16000 strategy=" + strategy + tail(1, 1),
            "kind=slow, who=worker-1, factor=12, at=10, seconds=100");

    assertThat(end.seconds()).as("500 with both, and 1,000 with one").isBetween(540.0, 700.0);
    assertThat(reasons).as("why it has waited").anyMatch(why -> why.contains("times as long"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"async", "sync", "gossip", "relay"})
  void aSlowMachineShouldTakeAPartOfABatch(String strategy) throws IOException {
    End end = run("tokens=25600 model.batch=8 strategy=" + strategy + tail(3, 0.125));

    assertThat(end.tokens()).isBetween(25_600L, strategy.endsWith("sync") ? 25_600L : 25_727L);
    assertThat(end.seconds()).as("145 at 11 sequences a second").isLessThan(165);
    assertThat((double) end.tokens() / end.steps() / TOKENS_OF_SEQUENCE)
        .isCloseTo(11 / 4.0, within(0.2));
  }

  @ParameterizedTest
  @CsvSource({"async, 0s", "sync, 0s", "async, 1s", "sync, 1s"})
  void aSimulationShouldResumeExactly(String strategy, String latency) throws IOException {
    String settings =
        "model.batch=2 exchange.overlap=false workers.count=4 workers.speeds=[1,0.9,0.4,0.01]"
            + " strategy="
            + strategy
            + " simulation.latency="
            + latency;
    End whole = run(settings);
    try (RunParts parts = parts(settings, "")) {
      StateCheckpoints checkpoints = parts.checkpoints(dir.resolve("saved"), 1, "tiny");
      RunMonitor before = new RunMonitor(6400, _ -> {});
      try (SimulatedRun run = new SimulatedRun(parts, before)) {
        run.start();
        run.run(() -> before.now().tokens() > 3000, _ -> {});
        run.runToRest();
        checkpoints.write(run.state());
      }
      RunMonitor after = new RunMonitor(6400, _ -> {});
      try (SimulatedRun run = new SimulatedRun(parts, after)) {
        run.restore(
            checkpoints.readSimulation(
                Objects.requireNonNull(checkpoints.latest().checkpoint()), run::lease));

        assertThat(finish(run, after, parts)).isEqualTo(whole);
      }
    }
  }

  @Test
  void aRelayShouldEndEveryRoundWithOneModel() throws IOException {
    try (RunParts parts = parts("strategy=relay workers.count=20", "")) {
      RunMonitor monitor = new RunMonitor(6400, _ -> {});
      try (SimulatedRun run = new SimulatedRun(parts, monitor)) {
        run.start();
        finish(run, monitor, parts);
      }

      assertThat(Objects.requireNonNull(monitor.now().updates().exchanges()).consensus())
          .isLessThan(1e-5);
    }
  }

  @ParameterizedTest
  @CsvSource({"gossip, 2, scale", "gossip, 6, nan", "relay, 6, scale"})
  void aBadPeerShouldBeNamedAndLeftOutUntilItIsSound(String strategy, int workers, String venom)
      throws IOException {
    End end =
        run(
            "tokens=12800 strategy=" + strategy + " workers.count=" + workers,
            "kind=poison, who=worker-1, at=20, seconds=30, venom=" + venom);

    assertThat(end.loss()).isLessThan(1);
    assertThat(
            metrics.stream()
                .filter(Metric.WorkerEvent.class::isInstance)
                .map(Metric.WorkerEvent.class::cast)
                .map(e -> e.worker() + " " + e.kind())
                .filter(line -> line.matches("(?i).*(quarantined|released)")))
        .containsExactly("worker-1 QUARANTINED", "worker-1 RELEASED");
  }

  @ParameterizedTest
  @ValueSource(strings = {"gossip", "relay"})
  void roundsByEpochsShouldFollowTheLink(String strategy) throws IOException {
    End end = run("epochs=0.12 workers.count=2 simulation.latency=2s strategy=" + strategy);

    assertThat(end.steps()).isBetween(400L, 410L);
    assertThat(end.seconds()).as("600 in rounds of one step, and 400 alone").isLessThan(300);
  }

  @Test
  void agreementShouldBeRefusedWithARobustAggregate() {
    assertThatThrownBy(() ->
            run(
                "outer.weight=by-agreement strategy=sync workers.count=3"
                    + " outer.aggregation.rule=median"))
        .hasMessageContaining("expected outer.aggregation.rule = mean");
  }

  @ParameterizedTest
  @CsvSource({"outer.rule=nesterov, 1", "mailbox=delayed-nesterov, 4"})
  void aRuleWithMomentumShouldGetTheMeanOfEachRound(String rule, int divisor) throws IOException {
    run("workers.count=4 model.batch=4 inner.rate=1e-5 " + rule);
    double mean =
        metrics.stream()
            .filter(Metric.PushRecord.class::isInstance)
            .mapToDouble(push -> ((Metric.PushRecord) push).weight())
            .average()
            .orElseThrow();
    assertThat(4 * mean / divisor).isBetween(0.9, 1.1);
  }
}
