package org.estafette.training.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.history.CombinedHistory;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.record.Metric;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs with stages in virtual time: 30 steps of 4 micro-batches, in rounds of 5. */
final class SimulatedChainsTest {
  private static final int TOKENS = 30 * 4 * 16;

  @TempDir Path dir;

  private record Result(double seconds, double[] parameters, List<Metric> metrics) {
    List<Metric.PushRecord> pushes() {
      return metrics.stream()
          .filter(Metric.PushRecord.class::isInstance)
          .map(Metric.PushRecord.class::cast)
          .toList();
    }

    List<String> notes() {
      return metrics.stream()
          .flatMap(m -> m instanceof Metric.RunEvent e ? Stream.of(e.text()) : Stream.empty())
          .toList();
    }

    List<String> faults() {
      return metrics.stream()
          .flatMap(m -> m instanceof Metric.FaultRecord f ? Stream.of(f.reason()) : Stream.empty())
          .toList();
    }
  }

  /** Settings are given as key=value. */
  private RunParts parts(String... settings) throws Exception {
    Stream<String> usual =
        Stream.of(
            "model.gpt.layers=4",
            "model.batch=4",
            "tokens=" + TOKENS,
            "workers.count=1",
            "stages.count=2",
            "faults.enabled=true");
    return TinyRuns.parts(
        TinyRuns.text(dir),
        Stream.concat(usual, Arrays.stream(settings))
            .flatMap(s -> Arrays.stream(s.split("=", 2)))
            .toArray(String[]::new));
  }

  private static Result finish(SimulatedRun run, List<Metric> metrics) {
    run.reportDivision();
    run.run(() -> false, _ -> {});
    assertThat(run.finished()).isTrue();
    run.reportBusyShares();
    var x = run.server().parameters();
    Result result =
        new Result(
            run.now(), LongStream.range(0, x.length()).mapToDouble(x::get).toArray(), metrics);
    run.close();
    assertThat(run.leaks()).isNull();
    return result;
  }

  private Result run(String... settings) throws Exception {
    List<Metric> metrics = new ArrayList<>();
    try (RunParts parts = parts(settings)) {
      SimulatedRun run = new SimulatedRun(parts, new RunMonitor(TOKENS, metrics::add));
      run.start();
      return finish(run, metrics);
    }
  }

  private String faults(String list) throws Exception {
    return "faults.plan="
        + Files.writeString(dir.resolve("faults.conf"), "faults.list = [" + list + "]");
  }

  @Test
  void aFlushedChainShouldLearnWhatOneMachineDoesInLessTime() throws Exception {
    Result alone = run("stages.count=1");
    Result chain = run();
    for (int i = 0; i < 6; i++) {
      assertThat(chain.pushes().get(i).loss())
          .isCloseTo(alone.pushes().get(i).loss(), within(1e-4));
    }
    assertThat(alone.seconds()).isEqualTo(30);
    // Half the work each, and a bubble of one micro-batch in four; the output makes them uneven.
    assertThat(chain.seconds()).isBetween(30 / 2.0 * 5 / 4, 22.0);
    assertThat(chain.notes().getLast())
        .matches(".*worker-0 was busy for \\d\\d %, \\d\\d % of its rounds");
  }

  @Test
  void aFasterMachineShouldGetMoreLayers() throws Exception {
    assertThat(run("simulation.stages.speeds=[1, 0.2]").notes())
        .anyMatch(line -> line.matches(".*stage 0: layer \\d at speed 0.2.*"));
  }

  @Test
  void onlySlowLinksShouldCarryEightBitsAndSaveTime() throws Exception {
    Result fast = run("simulation.bandwidth=1e9");
    Result slow = run("simulation.bandwidth=2000", "stages.schedule=stash");
    Result exact =
        run("simulation.bandwidth=2000", "stages.schedule=stash", "stages.activations=float32");
    assertThat(fast.notes().getFirst()).contains("sends float32");
    assertThat(slow.notes().getFirst()).contains("sends 8 bits");
    assertThat(exact.seconds() - slow.seconds())
        .as("a step's activations take 2 s, or 0.6")
        .isGreaterThan(30 * 1.0);
  }

  @Test
  void chainsShouldTrainBesideWorkersWithTheWholeModel() throws Exception {
    List<Metric.PushRecord> pushes = run("workers.count=2", "simulation.stages.chains=1").pushes();
    assertThat(pushes).extracting(Metric.PushRecord::worker).contains("worker-0", "worker-1");
    assertThat(pushes)
        .allMatch(p -> p.worker().equals("worker-0") == p.roundSeconds() < 0.9 * p.steps());
  }

  @ParameterizedTest
  @CsvSource({
    "flush, async, none",
    "ouroboros, sync, none",
    "dsp, async, 8-bit",
    "stash, async, none"
  })
  void shouldResumeBitForBit(String schedule, String strategy, String codec) throws Exception {
    String[] settings = {
      "stages.schedule=" + schedule,
      "strategy=" + strategy,
      "exchange.codec=" + codec,
      "workers.count=2",
      "workers.speeds=[1, 0.7]",
      "simulation.bandwidth=50000",
      "simulation.latency=20ms",
      "simulation.jitter=0.2"
    };
    Result whole = run(settings);
    try (RunParts parts = parts(settings)) {
      StateCheckpoints checkpoints = parts.checkpoints(dir.resolve("checkpoints"), 2, "tiny");
      try (SimulatedRun run = new SimulatedRun(parts, new RunMonitor(TOKENS, _ -> {}))) {
        run.start();
        run.run(() -> run.server().version() >= 1, _ -> {});
        run.runToRest();
        assertThat(run.finished()).isFalse();
        checkpoints.write(run.state());
      }
      SimulatedRun run = new SimulatedRun(parts, new RunMonitor(TOKENS, _ -> {}));
      run.restore(
          checkpoints.readSimulation(
              Objects.requireNonNull(checkpoints.latest().checkpoint()), run::lease));
      Result resumed = finish(run, List.of());
      assertThat(resumed.seconds()).isEqualTo(whole.seconds());
      assertThat(resumed.parameters()).isEqualTo(whole.parameters());
    }
  }

  @ParameterizedTest
  @CsvSource({"false", "true"})
  void aFrozenOrSlowStageShouldCostTimeEvenInTheMiddleOfARound(boolean overlap) throws Exception {
    String exchange = "exchange.overlap=" + overlap;
    Result plain = run(exchange);
    Result frozen = run(exchange, faults("{kind=freeze, who=worker-0, stage=1, at=5, seconds=20}"));
    Result slow =
        run(exchange, faults("{kind=slow, who=worker-0, stage=1, factor=2, at=5, seconds=10}"));
    assertThat(frozen.seconds() - plain.seconds()).isCloseTo(20, withinPercentage(2));
    assertThat(frozen.pushes().get(1).roundSeconds()).isGreaterThan(20);
    assertThat(slow.seconds() - plain.seconds()).isBetween(3.5, 5.0);
    assertThat(frozen.parameters()).isEqualTo(plain.parameters());
  }

  @Test
  void aKilledStageShouldCostTheRoundAndLeaveItsLayersToAReplacementOrTheOthers() throws Exception {
    Result plain = run("stages.count=3");
    double round = plain.pushes().getFirst().seconds();
    String kill = "{kind=kill, who=worker-0, stage=1, at=" + 1.5 * round + ", downtime=";
    Result replaced = run("stages.count=3", faults(kill + "7}"));
    assertThat(replaced.seconds()).isCloseTo(plain.seconds() + round / 2 + 7, within(1e-6));
    Result shorter = run("stages.count=3", faults(kill + "never}"));
    assertThat(shorter.notes()).anyMatch(line -> line.matches(".*stage 1: .* and the output.*"));
    assertThat(shorter.pushes().getLast().roundSeconds())
        .isCloseTo(run().pushes().getLast().roundSeconds(), within(1e-6));
  }

  @Test
  void aFaultOfAStageThatDoesNotExistShouldBeReported() throws Exception {
    String plan =
        faults(
            "{kind=kill, who=worker-0, stage=2, at=1}, {kind=kill, who=worker-1, stage=0, at=2}");
    assertThat(run("workers.count=2", "simulation.stages.chains=1", plan).faults())
        .satisfiesExactly(
            first -> assertThat(first).contains("not carried out", "stages 0 to 1"),
            second -> assertThat(second).contains("not carried out", "not a chain"));
  }

  @Test
  void theHistoryOfChainsUnderFaultsShouldPassTheChecker() throws Exception {
    String plan =
        faults(
            """
            {kind=kill, who=worker-0, stage=0, at=5, downtime=2}
            {kind=freeze, who=worker-1, stage=1, at=2, seconds=3}
            {kind=duplicate, probability=0.5, at=0, seconds=30}
            {kind=lose, probability=0.3, at=8, seconds=6}
            {kind=kill, who=server, at=16, downtime=1}
            """);
    try (RunParts parts =
            parts(
                "workers.count=3",
                "simulation.stages.chains=2",
                "workers.timeout=2s",
                "tokens=" + 3 * TOKENS,
                plan);
        SimulatedHistory history = new SimulatedHistory(parts, dir)) {
      SimulatedRun run =
          new SimulatedRun(parts, new RunMonitor(3 * TOKENS, _ -> {}), null, history);
      run.start();
      finish(run, List.of());
    }
    CombinedHistory.Verdict verdict = CombinedHistory.read(List.of(dir)).check();
    assertThat(verdict.violations()).isEmpty();
    assertThat(verdict.servers()).isEqualTo(2);
    assertThat(verdict.applied()).isGreaterThanOrEqualTo(18);
    assertThat(verdict.inferred()).isZero();
  }

  @Test
  void contradictorySettingsShouldBeRefused() {
    assertThatThrownBy(() -> run("simulation.stages.speeds=[1, 1, 1]"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("each of the 2 stages");
    assertThatThrownBy(() -> run("simulation.stages.chains=2"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("workers.count = 1");
  }
}
