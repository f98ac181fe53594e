package org.estafette.training.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.privacy.PrivacyAccount;
import org.estafette.algorithm.privacy.PrivacyAccountant;
import org.estafette.algorithm.privacy.PrivateMean;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.notice.Notices;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.feature.privacy.ConfiguredPrivacy;
import org.estafette.training.feature.privacy.PrivacyBudget;
import org.estafette.training.feature.privacy.PrivacySpent;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs with differential privacy, secure aggregation or personal tensors. */
class PrivateRunsTest {
  private static final int TOKENS = 16_000;

  @TempDir Path dir;

  private RunParts parts(String... more) throws Exception {
    String[] all = {
      "tokens", "" + TOKENS,
      "strategy", "sync",
      "workers.count", "20",
      "data.kind", "logistic",
      "model.kind", "logistic",
      "outer.rule", "sgd",
      "inner.optimizer", "sgd",
      "inner.weight-decay", "0"
    };
    String[] whole = java.util.Arrays.copyOf(all, all.length + more.length);
    System.arraycopy(more, 0, whole, all.length, more.length);
    return TinyRuns.parts(TinyRuns.text(dir), whole);
  }

  private static RunMonitor run(RunParts parts) {
    RunMonitor monitor = new RunMonitor(TOKENS, m -> {});
    parts.protection().account().ifPresent(account -> monitor.report(account::fields));
    try (SimulatedRun run = new SimulatedRun(parts, monitor)) {
      run.start();
      run.run(() -> false, at -> {});
      assertThat(run.server().finished()).isTrue();
    }
    return monitor;
  }

  @ParameterizedTest
  @CsvSource({"auto, 1, 80, 80", "2, 1, 1, 40", "2, 0.2, 41, 420"})
  void shouldEndWithinItsBudget(String noise, double sampling, long min, long max)
      throws Exception {
    try (RunParts parts =
        parts("privacy.epsilon", "8", "privacy.noise", noise, "privacy.sampling", "" + sampling)) {
      RunMonitor monitor = run(parts);
      assertThat(monitor.now().version()).isBetween(min, max);
      assertThat(PrivacySpent.epsilonIn(monitor.now().extras()).orElseThrow())
          .isBetween(5.0, 8.0001);
      assertThat(Objects.requireNonNull(monitor.trainingLoss().byWorker()).each()).hasSize(20);
    }
  }

  /** Noise 8 protects a shard that can move the sum by k pushes as noise 8 / k protects one. */
  @ParameterizedTest
  @CsvSource({
    "shards.count, 40, 1, 8, 1",
    "shards.count, 2, 1, 4, 1",
    "shards.count, 2, 0.5, 4, 0.75",
    "shards.choice, least-visited, 1, 2, 1",
    "privacy.secure-aggregation, true, 1, 8, 1",
    "privacy.secure-aggregation, true, 0.5, 4, 0.5",
  })
  void epsilonShouldCountAllPushesThatOneShardCanChange(
      String key, String value, String sampling, double noise, double chance) throws Exception {
    try (RunParts parts =
        parts(
            "workers.count",
            "4",
            "tokens",
            "400",
            "privacy.epsilon",
            "50",
            "privacy.noise",
            "8",
            "privacy.sampling",
            sampling,
            key,
            value)) {
      RunMonitor monitor = run(parts);
      long rounds = ((ConfiguredPrivacy) parts.protection()).budget().account().rounds();
      assertThat(rounds).isGreaterThanOrEqualTo(10);
      assertThat(PrivacySpent.epsilonIn(monitor.now().extras()).orElseThrow())
          .isCloseTo(new PrivacyAccountant(noise, chance).epsilon(rounds, 1e-5), within(1e-9));
    }
  }

  @Test
  void aResumedRunShouldKeepItsNoiseUnlessRoundsWereLost() throws Exception {
    try (RunParts parts = parts("privacy.epsilon", "8")) {
      PrivacyBudget budget = ((ConfiguredPrivacy) parts.protection()).budget();
      PrivateMean.Plan first = budget.plan();
      budget.resume(new PrivacyAccount(List.of(first.cost(30))), 30, 3000);
      assertThat(budget.plan()).isEqualTo(first);
      // The budget for 40 rounds has to last for 50.
      budget.resume(new PrivacyAccount(List.of(first.cost(40))), 30, 3000);
      assertThat(budget.plan().noise())
          .isCloseTo(first.noise() * Math.sqrt(50 / 40.0), within(0.01));
    }
  }

  private static double loss(RunParts parts) {
    try (SimulatedRun run = new SimulatedRun(parts, new RunMonitor(TOKENS, m -> {}));
        DeviceTrainer trainer = parts.javaEngine().newTrainer()) {
      run.start();
      run.run(() -> false, at -> {});
      assertThat(run.server().finished()).isTrue();
      trainer.load(run.server().parameters());
      return trainer.validate(100);
    }
  }

  /** Workers die and rejoin at the worst moments; the masks of missing workers are removed. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "[]",
        "[{ at = 4.5, slot = 1, downtime = 9 }, { at = 17, slot = 2, downtime = 3 }]",
        "[{ at = 5, slot = 1, downtime = 7 }, { at = 5.0001, slot = 2, downtime = 7 }]"
      })
  void maskedPushesShouldTrainAsWell(String deaths) throws Exception {
    try (RunParts open =
            parts("workers.count", "5", "tokens", "4000", "simulation.deaths", deaths);
        RunParts hidden =
            parts(
                "workers.count",
                "5",
                "tokens",
                "4000",
                "simulation.deaths",
                deaths,
                "simulation.latency",
                "1ms",
                "privacy.secure-aggregation",
                "true")) {
      assertThat(loss(hidden)).isCloseTo(loss(open), within(0.01));
    }
  }

  @Test
  void maskedRoundsShouldLeaveNoStepOver() throws Exception {
    for (int tokens = 40; tokens <= 64; tokens += 2) {
      try (RunParts parts =
          parts(
              "workers.count", "2", "tokens", "" + tokens, "privacy.secure-aggregation", "true")) {
        assertThat(run(parts).now().localSteps()).isEqualTo(parts.budget().steps());
      }
    }
  }

  @Test
  void shouldReportNoEpsilonWithoutDifferentialPrivacy() throws Exception {
    try (RunParts parts = parts()) {
      assertThat(run(parts).now().extras()).isEmpty();
    }
  }

  @Test
  void shouldRejectSettingsThatBreakPrivacy() {
    assertThatThrownBy(() -> parts("privacy.epsilon", "0.05"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("privacy.epsilon = 0.05 with delta = 1.0E-5 (expected at least 0.1");
    assertThatThrownBy(() -> parts("privacy.epsilon", "8", "strategy", "async"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll("with strategy = async", "(expected strategy = sync");
    assertThatThrownBy(() -> parts("privacy.epsilon", "8", "outer.aggregation.rule", "median"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("outer.aggregation.rule = mean");
    assertThatThrownBy(() -> parts("privacy.personal", "[head]"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("expected some of [weight]");
  }

  /** Each worker has the rows of one class. */
  private RunParts classes(String personal) throws Exception {
    return parts(
        "data.kind", "mixture",
        "data.mixture", "async-local-sgd-small",
        "data.partition", "by-source",
        "workers.count", "4",
        "model.kind", "mlp",
        "model.mlp.hidden", "[8]",
        "privacy.personal", personal);
  }

  @Test
  void personalTensorsShouldServeTheirWorkerAndNeverReachTheServer() throws Exception {
    double shared;
    try (RunParts parts = classes("[]")) {
      shared = Objects.requireNonNull(run(parts).trainingLoss().byWorker()).worstLoss();
    }
    try (RunParts parts = classes("[layers.1]")) {
      Float32Vector first = parts.model().initialParameters();
      RunMonitor monitor = new RunMonitor(TOKENS, m -> {});
      try (SimulatedRun run = new SimulatedRun(parts, monitor)) {
        run.start();
        run.run(() -> false, at -> {});
        FlatVector last = run.server().parameters();
        long head = parts.model().layout().get("layers.1.weight").offset();
        boolean moved = false;
        for (long i = 0; i < last.length(); i++) {
          if (i >= head) {
            assertThat(last.get(i)).as("element %d of the head", i).isEqualTo(first.get(i));
          } else {
            moved |= last.get(i) != first.get(i);
          }
        }
        assertThat(moved).isTrue();
      }
      assertThat(Objects.requireNonNull(monitor.trainingLoss().byWorker()).worstLoss())
          .isLessThan(0.8 * shared);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "gossip, privacy.epsilon, 8, --set privacy.epsilon=off",
    "relay, privacy.epsilon, 8, --set privacy.epsilon=off",
    "gossip, privacy.secure-aggregation, true, --set privacy.secure-aggregation=false",
    "relay, privacy.secure-aggregation, true, --set privacy.secure-aggregation=false",
  })
  void shouldRefusePrivacyWithoutAServer(String strategy, String key, String value, String advice) {
    assertThatThrownBy(() -> parts("strategy", strategy, key, value).close())
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll(
            key, "with strategy = " + strategy, "(expected strategy = sync", advice);
  }

  @ParameterizedTest
  @CsvSource({"privacy.noise", "privacy.clip", "privacy.sampling", "privacy.range"})
  void shouldSayThatAnOptionAloneProtectsNothing(String key) throws Exception {
    List<String> notices = new ArrayList<>();
    RunConfig config = ConfigReader.read(null, TinyRuns.settings(TinyRuns.text(dir), key, "0.5"));
    RunBuilder.open(config, ReadProgress.NONE, Notices.asLines(notices::add)).close();
    assertThat(notices).anyMatch(line -> line.contains("no effect in this run: " + key));
  }
}
