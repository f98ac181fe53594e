package org.estafette.training.simulation;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.record.Metric;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SimulatedRunTest {
  @TempDir Path dir;

  private RunParts parts(String strategy) throws Exception {
    return parts(strategy, "none");
  }

  private RunParts parts(String strategy, String codec) throws Exception {
    return TinyRuns.parts(
        TinyRuns.text(dir),
        "tokens",
        "3200",
        "strategy",
        strategy,
        "exchange.codec",
        codec,
        "simulation.bandwidth",
        "50000",
        "workers.speeds",
        "[1, 0.4]",
        "simulation.latency",
        "200ms",
        "simulation.jitter",
        "0.2");
  }

  private static Float32Vector copy(FlatVector v) {
    Float32Vector copy = Float32Vector.allocate(v.length());
    copy.copyFrom(v);
    return copy;
  }

  @ParameterizedTest
  @CsvSource({
    "async, none",
    "sync, none",
    "async, 8-bit",
    "sync, 4-bit",
    "async, top-k",
    "sync, fragments",
    "async, auto"
  })
  void shouldResumeBitForBitFromACheckpoint(String strategy, String codec) throws Exception {
    try (RunParts parts = parts(strategy, codec)) {
      Float32Vector whole;
      double ended;
      try (SimulatedRun run = new SimulatedRun(parts, new RunMonitor(3200, m -> {}))) {
        run.start();
        run.run(() -> false, at -> {});
        assertThat(run.server().finished()).isTrue();
        whole = copy(run.server().parameters());
        ended = run.now();
      }
      StateCheckpoints checkpoints = parts.checkpoints(dir.resolve("ck-" + strategy), 2, "tiny");
      try (SimulatedRun run = new SimulatedRun(parts, new RunMonitor(3200, m -> {}))) {
        run.start();
        long stop = strategy.equals("sync") ? 3 : 7;
        run.run(() -> run.server().version() >= stop, at -> {});
        run.runToRest();
        assertThat(run.server().finished()).isFalse();
        checkpoints.write(run.state());
        run.close();
        assertThat(run.leaks()).isNull();
      }
      RunMonitor monitor = new RunMonitor(3200, m -> {});
      try (SimulatedRun run = new SimulatedRun(parts, monitor)) {
        var found =
            parts.checkpoints(dir.resolve("ck-" + strategy), 2, "tiny").latest().checkpoint();
        run.restore(checkpoints.readSimulation(requireNonNull(found), run::lease));
        run.run(() -> false, at -> {});
        assertThat(run.server().finished()).isTrue();
        assertThat(run.now()).isEqualTo(ended);
        for (long i = 0; i < whole.length(); i++) {
          assertThat(run.server().parameters().get(i)).isEqualTo(whole.get(i));
        }
        assertThat(monitor.now().tokens()).isEqualTo(3200);
        assertThat(monitor.now().restarts()).isZero();
        assertThat(monitor.now().workers()).isEqualTo(2);
      }
    }
  }

  @Test
  void shouldCountARestartAfterADeath() throws Exception {
    try (RunParts parts =
        TinyRuns.parts(
            TinyRuns.text(dir),
            "tokens",
            "3200",
            "simulation.deaths",
            "[{at=7,slot=1,downtime=4}]")) {
      RunMonitor monitor = new RunMonitor(3200, m -> {});
      try (SimulatedRun run = new SimulatedRun(parts, monitor)) {
        run.start();
        run.run(() -> false, at -> {});
      }
      assertThat(monitor.now().restarts()).isEqualTo(1);
      assertThat(monitor.now().localSteps()).isEqualTo(100);
    }
  }

  @Test
  void textSamplesShouldBeReproducible() throws Exception {
    List<String> first = written("20");
    assertThat(first).hasSizeBetween(3, 12).allSatisfy(text -> assertThat(text).isNotBlank());
    assertThat(written("20")).isEqualTo(first);
    assertThat(written("0")).isEmpty();
  }

  /** The texts of a run whose model writes so many tokens at a time. */
  private List<String> written(String tokens) throws Exception {
    List<String> texts = new ArrayList<>();
    RunMonitor monitor =
        new RunMonitor(
            6400,
            m -> {
              if (m instanceof Metric.ProgressPoint point && point.sample() != null) {
                texts.add(point.sample());
              }
            });
    try (RunParts parts =
            TinyRuns.parts(TinyRuns.text(dir), "tokens", "6400", "evaluation.sample", tokens);
        SimulatedRun run = new SimulatedRun(parts, monitor)) {
      run.start();
      run.run(() -> false, at -> {});
      run.validate();
    }
    return texts;
  }

  @Test
  void aNodeShouldJoinAtItsTimeWithItsOwnSpeedAndLink() throws Exception {
    Path text = TinyRuns.text(dir);
    String nodes = "[{ at = 12, speed = 0.5, latency = 1, bandwidth = 10000 }]";
    List<Metric.PushRecord> pushes = new ArrayList<>();
    RunMonitor monitor =
        new RunMonitor(
            3200,
            m -> {
              if (m instanceof Metric.PushRecord push) {
                pushes.add(push);
              }
            });
    try (RunParts parts =
            TinyRuns.parts(
                text,
                Map.of(
                    "tokens", "3200",
                    "workers.count", "1",
                    "local-steps.schedule", "fixed",
                    "simulation.nodes", nodes));
        SimulatedRun run = new SimulatedRun(parts, monitor)) {
      run.start();
      run.run(() -> false, at -> {});

      Metric.PushRecord own = pushes.getFirst();
      Metric.PushRecord ofNode =
          pushes.stream().filter(p -> !p.worker().equals(own.worker())).findFirst().orElseThrow();
      double transfer = Float.BYTES * parts.model().layout().length() / 10000.0;
      assertThat(own.seconds()).isEqualTo(5);
      // It asks, gets the model, takes five steps and pushes.
      assertThat(ofNode.seconds()).isCloseTo(12 + 3 + 2 * transfer + 10, within(0.01));
    }
    assertThatThrownBy(() -> TinyRuns.parts(text, "simulation.nodes", "[{ sped = 1 }]"))
        .hasMessageContaining("simulation.nodes");
  }

  @Test
  void quantizedPushesShouldUseLessBandwidthAndTrainEquallyWell() throws Exception {
    double[] ended = new double[3];
    double[] loss = new double[3];
    String[] codecs = {"none", "8-bit", "4-bit"};
    for (int i = 0; i < codecs.length; i++) {
      List<Metric> metrics = new ArrayList<>();
      try (RunParts parts = parts("async", codecs[i]);
          SimulatedRun run = new SimulatedRun(parts, new RunMonitor(3200, metrics::add))) {
        run.start();
        run.run(() -> false, at -> {});
        ended[i] = run.now();
        loss[i] =
            metrics.stream()
                .filter(Metric.PushRecord.class::isInstance)
                .mapToDouble(m -> ((Metric.PushRecord) m).loss())
                .min()
                .orElseThrow();
      }
    }
    assertThat(ended[1]).isLessThan(0.95 * ended[0]);
    assertThat(ended[2]).isLessThan(ended[1]);
    assertThat(loss[1]).isCloseTo(loss[0], within(0.1));
    // All tensors of so small a model share blocks of 256 elements, and the run is short.
    assertThat(loss[2]).isCloseTo(loss[0], within(0.4));
  }

  @Test
  void shouldReportNoAccuracyOfText() throws Exception {
    try (RunParts parts = parts("async")) {
      RunMonitor monitor = new RunMonitor(3200, m -> {});
      try (SimulatedRun run = new SimulatedRun(parts, monitor)) {
        run.validate();
      }
      assertThat(monitor.now().validated().validationLoss()).isNotNull();
      assertThat(monitor.now().validated().validationAccuracy()).isNull();
    }
  }
}
