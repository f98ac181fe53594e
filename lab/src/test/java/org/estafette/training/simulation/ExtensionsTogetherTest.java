package org.estafette.training.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.estafette.algorithm.server.ServerState;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.Tally;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs that combine extensions with each other, or with a feature of the core. */
final class ExtensionsTogetherTest {
  @TempDir Path dir;

  private RunParts open(String settings) throws IOException {
    Map<String, String> keys = new LinkedHashMap<>(Map.of("model.gpt.layers", "2"));
    for (String setting : settings.split(" +", 0)) {
      keys.put(setting.split("=", 2)[0], setting.split("=", 2)[1]);
    }
    return TinyRuns.parts(TinyRuns.text(dir), keys);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          regions.names=[eu,us] stages.count=2    | a chain gets its parameters from the coordinator's server
          regions.names=[eu,us] paths.modules=1x2 | holds a single model
          simulation.lines.upload=1 stages.count=2 | in a run with stages
          workers.count=2 simulation.regions.count=2 stages.count=2 | regions with stages
          """)
  void whatCannotWorkTogetherShouldBeRefused(String settings, String reason) {
    assertThatThrownBy(
            () -> {
              try (RunParts parts = open(settings)) {
                new SimulatedRun(parts, new RunMonitor(parts.config().tokens(), _ -> {})).close();
              }
            })
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(reason);
  }

  @Test
  void stagesShouldNeedWholeBatches() throws IOException {
    try (RunParts parts = open("stages.count=2")) {
      assertThat(parts.engine().divides()).isFalse();
    }
  }

  @Test
  void everyExampleShouldEnterTheModelOncePerEpochAcrossRegions() throws IOException {
    String settings =
        "workers.count=4 workers.speeds=[1,0.75,0.5,0.25] epochs=2 strategy=async"
            + " simulation.regions.count=2";
    try (RunParts parts = TinyRuns.parts(ConfigReader.read(null, Tally.settings(settings)));
        SimulatedRun run =
            new SimulatedRun(parts, new RunMonitor(parts.config().tokens(), _ -> {}))) {
      run.start();
      run.run(() -> run.now() > 600, _ -> {});

      assertThat(Tally.counts(run.model().vectors().get(ServerState.PARAMETERS), 1))
          .containsOnly(2);
    }
  }
}
