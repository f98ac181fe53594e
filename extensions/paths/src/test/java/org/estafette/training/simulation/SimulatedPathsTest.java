package org.estafette.training.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.estafette.algorithm.path.Modules;
import org.estafette.memory.Float32Vector;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SimulatedPathsTest {
  @TempDir Path dir;

  /** Two workers take turns at four paths. */
  private RunParts parts(String... more) throws Exception {
    Stream<String> own =
        Stream.of(
            "tokens",
            "3200",
            "paths.modules",
            "2x2",
            "model.gpt.layers",
            "2",
            "workers.speeds",
            "[1, 0.4]",
            "simulation.bandwidth",
            "50000");
    return TinyRuns.parts(
        TinyRuns.text(dir), Stream.concat(own, Stream.of(more)).toArray(String[]::new));
  }

  private static SimulatedRun start(RunParts parts) {
    SimulatedRun run = new SimulatedRun(parts, new RunMonitor(3200, m -> {}));
    run.start();
    return run;
  }

  /** The parameters of all paths at the end of the run. */
  private static List<Double> finish(SimulatedRun run) {
    run.run(() -> false, at -> {});
    assertThat(run.finished()).isTrue();
    Modules modules = Modules.of(run.model());
    Float32Vector path = Float32Vector.allocate(modules.plan().path().length());
    List<Double> all = new ArrayList<>();
    for (int number = 0; number < 4; number++) {
      modules.readPath(number, path);
      for (long i = 0; i < path.length(); i++) {
        all.add(path.get(i));
      }
    }
    return all;
  }

  @ParameterizedTest
  @CsvSource({"async, none", "sync, none", "async, 8-bit", "async, top-k", "sync, fragments"})
  void shouldResumeBitForBitFromACheckpoint(String strategy, String codec) throws Exception {
    try (RunParts parts = parts("strategy", strategy, "exchange.codec", codec, "paths.turn", "3")) {
      List<Double> whole;
      try (SimulatedRun run = start(parts)) {
        whole = finish(run);
      }
      StateCheckpoints checkpoints = parts.checkpoints(dir.resolve("checkpoints"), 2, "tiny");
      try (SimulatedRun run = start(parts)) {
        run.run(() -> run.server().version() >= (strategy.equals("sync") ? 3 : 7), at -> {});
        run.runToRest();
        assertThat(run.finished()).isFalse();
        checkpoints.write(run.state());
        run.close();
        assertThat(run.leaks()).isNull();
      }
      try (SimulatedRun run = new SimulatedRun(parts, new RunMonitor(3200, m -> {}))) {
        run.restore(checkpoints.readSimulation(checkpoints.latest().checkpoint(), run::lease));
        assertThat(finish(run).equals(whole)).as("the same parameters").isTrue();
      }
    }
  }

  @Test
  void aNewServerShouldContinueFromTheSavedModules() throws Exception {
    Path plan =
        Files.writeString(
            dir.resolve("plan.conf"),
            "faults.list = [{ kind = kill, who = server, at = 25, downtime = 2 }]");
    try (RunParts parts =
            parts(
                "faults.plan",
                '"' + plan.toString() + '"',
                "faults.enabled",
                "true",
                "checkpoint.every",
                "10s");
        SimulatedRun run = start(parts)) {
      assertThat(finish(run)).allMatch(Double::isFinite);
      Modules modules = Modules.of(run.model());
      assertThat(run.model().generation()).isEqualTo(2);
      assertThat(modules.version(0) + modules.version(1)).isEqualTo(run.server().version());
    }
  }
}
