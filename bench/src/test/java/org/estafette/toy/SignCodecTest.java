package org.estafette.toy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.estafette.actor.cluster.Coordinator;
import org.estafette.actor.control.Origin;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.memory.Float32Vector;
import org.estafette.training.checkpoint.CheckpointStore;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.history.CombinedHistory;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.estafette.training.simulation.SimulatedRun;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A codec that no other file refers to works wherever the built-in ones do. */
@Timeout(120)
final class SignCodecTest {
  private static final long TOKENS = 6_400;

  @TempDir Path dir;

  private RunParts parts(String... more) throws Exception {
    Path text = Files.writeString(dir.resolve("text"), "the quick brown fox\n".repeat(3000));
    Map<String, String> settings =
        new HashMap<>(
            Map.of(
                "data.path",
                text.toString(),
                "model.gpt",
                "{ layers = 1, heads = 2, width = 16 }",
                "model.batch",
                "2",
                "tuning",
                "off",
                "local-steps.count",
                "5",
                "inner.rate",
                "0.01",
                "workers.count",
                "2",
                "tokens",
                Long.toString(TOKENS),
                "channel.term",
                "512KiB",
                "akka.loglevel",
                "WARNING"));
    settings.put("model.context", "16");
    settings.put("outer.rule", "sgd");
    settings.put("exchange.codec", "sign");
    settings.put("exchange.memory", "0.9");
    for (int i = 0; i < more.length; i += 2) {
      settings.put(more[i], more[i + 1]);
    }
    return RunBuilder.open(ConfigReader.read(null, settings), ReadProgress.NONE, notice -> {});
  }

  @Tag("system")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("nightly")
  void shouldTrainInACluster(boolean answers) throws Exception {
    try (RunParts parts =
        parts("history.record", "true", "exchange.answers", Boolean.toString(answers))) {
      RunMonitor monitor = new RunMonitor(TOKENS, m -> {});
      Path folder = Files.createDirectories(dir.resolve("run"));
      try (Coordinator coordinator =
          Coordinator.start(
              new Coordinator.Plan(
                  System.nanoTime(),
                  parts,
                  monitor,
                  parts.checkpoints(folder.resolve("checkpoints"), 3, "toy"),
                  null,
                  2,
                  0,
                  new Origin("toy", "test", hocon -> {}).at(folder)))) {
        assertThat(coordinator.result().get(60, TimeUnit.SECONDS).finished()).isTrue();
      }
      assertThat(monitor.now().trainLoss()).isLessThan(2);
      CombinedHistory.Verdict history = CombinedHistory.read(List.of(folder)).check();
      assertThat(history.violations()).as("what was applied is what was sent").isEmpty();
      assertThat(history.applied()).isEqualTo(monitor.now().version()).isPositive();
    }
  }

  @Test
  void shouldTrainInVirtualTimeAndResumeBitForBit() throws Exception {
    try (RunParts parts =
        parts(
            "simulation.bandwidth", "50000", "staleness.max", "0", "workers.speeds", "[1, 0.4]")) {
      Float32Vector whole = Float32Vector.allocate(parts.model().layout().length());
      try (SimulatedRun run = new SimulatedRun(parts, new RunMonitor(TOKENS, m -> {}))) {
        run.start();
        run.run(() -> false, at -> {});
        whole.copyFrom(run.server().parameters());
      }
      StateCheckpoints checkpoints = parts.checkpoints(dir.resolve("ck"), 2, "toy");
      try (SimulatedRun run = new SimulatedRun(parts, new RunMonitor(TOKENS, m -> {}))) {
        run.start();
        run.run(() -> run.server().version() >= 7, at -> {});
        run.runToRest();
        checkpoints.write(run.state());
      }
      try (SimulatedRun run = new SimulatedRun(parts, new RunMonitor(TOKENS, m -> {}))) {
        CheckpointStore.Search found = checkpoints.latest();
        run.restore(checkpoints.readSimulation(found.checkpoint(), run::lease));
        run.run(() -> false, at -> {});
        assertThat(((Float32Vector) run.server().parameters()).segment().mismatch(whole.segment()))
            .isEqualTo(-1);
      }
    }
  }

  @Test
  void transferTimeShouldFollowTheEncodedSize() throws Exception {
    double[] ended = new double[2];
    for (int i = 0; i < 2; i++) {
      // So slow that little else counts.
      try (RunParts parts =
              parts(
                  "exchange.codec",
                  i == 0 ? "none" : "sign",
                  "exchange.answers",
                  "true",
                  "simulation.bandwidth",
                  "500");
          SimulatedRun run = new SimulatedRun(parts, new RunMonitor(TOKENS, m -> {}))) {
        assertThat(run.cannotResume()).as("what workers have is saved, too").isFalse();
        run.start();
        run.run(() -> false, at -> {});
        ended[i] = run.now();
      }
    }
    assertThat(ended[1]).isLessThan(ended[0] / 8);
  }
}
