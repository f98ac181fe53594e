package org.estafette.training.simulation;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.record.Metric;
import org.estafette.training.record.summary.Exchanges;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SimulatedPeerRunTest {
  @TempDir Path dir;

  private record Outcome(RunMonitor.Snapshot end, List<Metric> metrics) {}

  private Outcome run(String... settings) throws Exception {
    List<Metric> metrics = new ArrayList<>();
    try (RunParts parts = TinyRuns.parts(TinyRuns.text(dir), settings)) {
      RunMonitor monitor = new RunMonitor(parts.config().tokens(), metrics::add);
      SimulatedRun run = new SimulatedRun(parts, monitor);
      try (run) {
        run.start();
        run.run(() -> false, at -> {});
        assertThat(run.finished()).isTrue();
        run.validate();
        assertThat(run.model().localSteps()).isEqualTo(monitor.now().localSteps());
      }
      assertThat(run.leaks()).isNull();
      return new Outcome(monitor.now(), metrics);
    }
  }

  @ParameterizedTest
  @CsvSource({"relay, false", "gossip, false", "relay, true", "gossip, true"})
  void shouldBeReproducibleBitForBit(String strategy, String asynchronous) throws Exception {
    String[] settings = {
      "strategy",
      strategy,
      "workers.count",
      "4",
      "workers.speeds",
      "[1, 0.9, 0.8, 0.5]",
      strategy + ".asynchronous",
      asynchronous,
      "simulation.latency",
      "100ms",
    };
    Outcome first = run(settings);
    Outcome second = run(settings);
    assertThat(second.metrics()).isEqualTo(first.metrics());
    assertThat(first.end().validated().validationLoss()).isNotNull().isLessThan(4.5);
    Exchanges e = requireNonNull(first.end().updates().exchanges());
    assertThat(e.consensus()).isNotNull().isPositive();
    assertThat(e.fresh()).isPositive();
  }

  @ParameterizedTest
  @CsvSource({"relay", "gossip"})
  void fasterWorkersShouldNotWaitForSlowerOnesWithDynamicLocalSteps(String strategy)
      throws Exception {
    String[] settings = {
      "strategy", strategy, "workers.count", "3", "workers.speeds", "[1, 1, 0.2]"
    };
    Outcome alike = run(settings);
    Outcome bySpeed =
        run(
            Stream.concat(Stream.of(settings), Stream.of("local-steps.schedule", "by-cost"))
                .toArray(String[]::new));
    assertThat(bySpeed.end().trainingSeconds())
        .as("3 × 0.2 steps a second at most, against 2.2")
        .isLessThan(0.4 * alike.end().trainingSeconds());
    assertThat(bySpeed.end().validated().validationLoss()).isNotNull().isLessThan(4.5);
  }

  @Test
  void shouldContinueWithoutAWorkerThatDies() throws Exception {
    Outcome run =
        run(
            "strategy", "relay",
            "workers.count", "4",
            "topology.kind", "chain",
            "simulation.deaths", "[{ at = 22, slot = 1, downtime = 30 }]");
    assertThat(run.end().updates().exchanges()).isNotNull();
    assertThat(requireNonNull(run.end().updates().exchanges()).generation()).isGreaterThan(1);
    assertThat(run.metrics())
        .anyMatch(m ->
            m instanceof Metric.WorkerEvent e
                && e.worker().equals("worker-0")
                && e.reason().startsWith("neighbours are now worker-2"));
  }

  @ParameterizedTest
  @CsvSource({
    "gossip, gossip.overlap, false",
    "gossip, gossip.overlap, true",
    "gossip, gossip.asynchronous, true",
    "relay, relay.overlap, false"
  })
  void aUsersMailboxShouldTrainAndOutliveAWorker(String strategy, String key, String value)
      throws Exception {
    Outcome run =
        run(
            "strategy",
            strategy,
            key,
            value,
            "mailbox",
            WitnessMailbox.class.getName(),
            "workers.count",
            "4",
            "local-steps.count",
            "3",
            "local-steps.schedule",
            "fixed",
            "simulation.deaths",
            "[{ at = 22, slot = 1 }]");
    assertThat(run.end().validated().validationLoss()).isNotNull().isLessThan(4.5);
    assertThat(requireNonNull(run.end().updates().exchanges()).fresh()).isPositive();
    assertThat(requireNonNull(run.end().telemetry()).figures())
        .hasEntrySatisfying("alive", mean -> assertThat(mean).isLessThan(3.5))
        .containsEntry("steps_heard", 3.0)
        .containsEntry("deadlines", 0.0);
  }

  @Test
  void aUsersMailboxAloneShouldChooseGossipAndNameTheRun() throws Exception {
    String name = WitnessMailbox.class.getName();
    RunConfig alone = ConfigReader.read(null, Map.of("mailbox", name));
    assertThat(alone.strategy()).startsWith("gossip WitnessMailbox");
    RunConfig tuned =
        ConfigReader.read(
            null,
            Map.of("mailbox", name, "strategy", "relay", "workers.count", "8", "tuning", "on"));
    assertThat(tuned.hasDefault("relay.form")).as("tuning chooses no second method").isTrue();
  }

  @Test
  void aUsersMailboxShouldDecideHowLongItsRoundsWait() throws Exception {
    List<Outcome> runs = new ArrayList<>();
    for (String seconds : List.of("1000", "0.1")) {
      runs.add(
          run(
              "mailbox", "own",
              "mailboxes.own.policy", WitnessMailbox.class.getName(),
              "mailboxes.own.seconds", seconds,
              "strategy", "gossip",
              "workers.count", "3",
              "workers.speeds", "[1, 1, 0.25]"));
    }
    RunMonitor.Snapshot patient = runs.getFirst().end();
    RunMonitor.Snapshot hasty = runs.getLast().end();
    assertThat(requireNonNull(patient.telemetry()).figures())
        .containsEntry("deadlines", 0.0)
        .containsEntry("stale", 0.0);
    assertThat(requireNonNull(hasty.telemetry()).figures().get("deadlines")).isPositive();
    assertThat(requireNonNull(hasty.telemetry()).figures().get("stale"))
        .as("late models reach the mailbox")
        .isPositive();
    assertThat(hasty.trainingSeconds()).isLessThan(0.6 * patient.trainingSeconds());
    assertThat(hasty.validated().validationLoss()).isNotNull().isLessThan(4.5);
  }

  @ParameterizedTest
  @CsvSource({
    "async, tokens, 9600, expected gossip or relay",
    "gossip, gossip.method, d2, expected only one of them",
    "relay, relay.form, sweep, expected only one of them"
  })
  void aUsersMailboxShouldBeRefusedWhereItWouldNotRun(
      String strategy, String key, String value, String remedy) {
    assertThatThrownBy(
            () -> run("strategy", strategy, key, value, "mailbox", WitnessMailbox.class.getName()))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(remedy);
  }

  @Test
  void shouldCarryOutAFaultPlanAndContinue() throws Exception {
    String[] settings = {
      "strategy", "relay", "workers.count", "3", "relay.timeout", "100ms",
    };
    Outcome clean = run(settings);
    Outcome faulty =
        run(
            withFaults(
                "{ kind = kill, who = worker-1, at = 0.5, downtime = 1 },"
                    + "{ kind = cut, from = worker-0, to = worker-1, at = 3, seconds = 2 }",
                settings));
    assertThat(faulty.end().localSteps()).isGreaterThanOrEqualTo(clean.end().localSteps());
    assertThat(faulty.metrics()).isNotEqualTo(clean.metrics());
    assertThat(
            run(withFaults("{ kind = kill, who = server, at = 1, downtime = 1 }", settings))
                .metrics())
        .anyMatch(m ->
            m instanceof Metric.FaultRecord f && f.reason().contains("server is not in the run"));
  }

  private String[] withFaults(String list, String... settings) throws IOException {
    Path plan = Files.writeString(dir.resolve("faults.conf"), "faults.list = [" + list + "]");
    return Stream.concat(
            Stream.of(settings),
            Stream.of("faults.enabled", "true", "faults.plan", '"' + plan.toString() + '"'))
        .toArray(String[]::new);
  }
}
