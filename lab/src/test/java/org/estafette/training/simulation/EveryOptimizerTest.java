package org.estafette.training.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.record.Metric;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every registered optimizer learns in a run, and a resumed run ends with the same bits. */
final class EveryOptimizerTest {
  private static final int TOKENS = 800;

  @TempDir Path dir;

  static Stream<String> settings() {
    return Stream.of(
            MethodKind.OUTER.methods().names().stream().map(name -> "outer.rule=" + name),
            MethodKind.INNER.methods().names().stream().map(name -> "inner.optimizer=" + name),
            MethodKind.GRADIENT.methods().names().stream()
                .map(name ->
                    "inner={ optimizer : sgd, rate : 0.05, gradient.source : " + name + " }"),
            Stream.of(
                "inner={ optimizer : savic, global : true }",
                "outer.average=0.9",
                "core={ width : 0.5, weak-workers : [1] }",
                "local-steps={ schedule : qsr, alpha : 0.01 }",
                "local-steps={ schedule : global-batch, count : 3, batches : 4 }"))
        .flatMap(Function.identity())
        .filter(setting -> !setting.equals("inner.optimizer=newton"));
  }

  private RunParts parts(String setting) throws Exception {
    String[] pair = setting.split("=");
    return tiny("strategy", "sync", "inner.rate", "0.002", "tokens", "" + TOKENS, pair[0], pair[1]);
  }

  /** A perceptron and so few rows that reading, generating and measuring them takes no time. */
  private RunParts tiny(String... settings) throws Exception {
    return TinyRuns.parts(
        dir,
        Stream.concat(
                Stream.of(
                    "data",
                    "{ kind = logistic, logistic { rows = 400, validation-rows = 64, width = 8 } }",
                    "evaluation.batches",
                    "32",
                    "model.kind",
                    "mlp",
                    "model.mlp.hidden",
                    "[8]"),
                Stream.of(settings))
            .toArray(String[]::new));
  }

  @ParameterizedTest
  @MethodSource("settings")
  void shouldLearnAndResumeBitForBit(String setting) throws Exception {
    List<Double> losses = new ArrayList<>();
    Float32Vector whole;
    try (RunParts parts = parts(setting)) {
      RunMonitor monitor = new RunMonitor(TOKENS, collect(losses));
      try (SimulatedRun run = new SimulatedRun(parts, monitor)) {
        run.start();
        run.validate();
        run.run(() -> false, at -> {});
        run.validate();
        whole = copy(run.server().parameters());
      }
      assertThat(losses.getLast()).isLessThan(losses.getFirst());
      StateCheckpoints checkpoints = parts.checkpoints(dir.resolve("saved"), 2, "tiny");
      try (SimulatedRun run = new SimulatedRun(parts, new RunMonitor(TOKENS, m -> {}))) {
        run.start();
        run.run(() -> run.server().version() >= 3, at -> {});
        run.runToRest();
        checkpoints.write(run.state());
      }
      try (SimulatedRun run = new SimulatedRun(parts, new RunMonitor(TOKENS, m -> {}))) {
        run.restore(checkpoints.readSimulation(checkpoints.latest().checkpoint(), run::lease));
        run.run(() -> false, at -> {});
        FlatVector resumed = run.server().parameters();
        for (long i = 0; i < whole.length(); i++) {
          assertThat(resumed.get(i)).as("element %d", i).isEqualTo(whole.get(i));
        }
      }
    }
  }

  /** Its batches must be large enough to estimate the curvature. */
  @ParameterizedTest
  @ValueSource(strings = {"global = false", "global = true, search = global"})
  void newtonShouldLearnFromLargeBatches(String form) throws Exception {
    List<Double> losses = new ArrayList<>();
    try (RunParts parts =
            TinyRuns.parts(
                TinyRuns.text(dir),
                "strategy",
                "sync",
                "tokens",
                "20000",
                "data.kind",
                "logistic",
                "model.kind",
                "logistic",
                "model.batch",
                "400",
                "local-steps.count",
                "10",
                "inner",
                "{ optimizer = newton, " + form + " }");
        SimulatedRun run = new SimulatedRun(parts, new RunMonitor(20000, collect(losses)))) {
      run.start();
      run.validate();
      run.run(() -> false, at -> {});
      run.validate();
    }
    assertThat(losses.getLast()).isLessThan(0.8 * losses.getFirst());
  }

  @Test
  void aModelThatNeedsABackwardPassShouldSaySo() {
    assertThatThrownBy(() -> TinyRuns.parts(TinyRuns.text(dir), "inner.gradient.source", "tpsgd"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("tpsgd with model.kind = gpt (expected mlp");
  }

  @ParameterizedTest
  @ValueSource(strings = {"newton", "savic", "delta-sgd", "entropy-sgd", "clars"})
  void anOptimizerThatNeedsMoreGradientsThanAreEstimatedShouldSaySo(String optimizer) {
    assertThatThrownBy(() ->
            TinyRuns.parts(
                TinyRuns.text(dir),
                "inner",
                "{ optimizer = " + optimizer + ", gradient.source = zo-sgd }"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("source = zo-sgd with inner.optimizer = " + optimizer);
  }

  @Test
  void roundsOfSeveralExchangesShouldBeSynchronous() {
    assertThatThrownBy(() ->
            TinyRuns.parts(TinyRuns.text(dir), "inner", "{ optimizer = savic, global = true }"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll("with strategy = async", "(expected strategy = sync");
  }

  @Test
  void aRoundOfSeveralExchangesShouldSurviveWorkerDeaths() throws Exception {
    List<Double> losses = new ArrayList<>();
    try (RunParts parts =
            tiny(
                "strategy",
                "sync",
                "tokens",
                "400",
                "workers.count",
                "3",
                "inner",
                "{ optimizer = savic, global = true, rate = 0.002 }",
                "simulation.deaths",
                "[{ at = 7, slot = 1, downtime = 4 }, { at = 30, slot = 0, downtime = 3 },"
                    + " { at = 30, slot = 1, downtime = 3 }, { at = 30, slot = 2, downtime = 5 }]");
        SimulatedRun run = new SimulatedRun(parts, new RunMonitor(6400, collect(losses)))) {
      run.start();
      run.validate();
      run.run(() -> false, at -> {});
      run.validate();
      assertThat(run.server().finished()).isTrue();
    }
    assertThat(losses.getLast()).isLessThan(losses.getFirst());
  }

  private static Consumer<Metric> collect(List<Double> losses) {
    return m -> {
      if (m instanceof Metric.ProgressPoint p && p.validationLoss() != null) {
        losses.add(p.validationLoss());
      }
    };
  }

  private static Float32Vector copy(FlatVector v) {
    Float32Vector copy = Float32Vector.allocate(v.length());
    copy.copyFrom(v);
    return copy;
  }
}
