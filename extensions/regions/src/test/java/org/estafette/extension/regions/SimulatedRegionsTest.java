package org.estafette.extension.regions;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.TinyRuns;
import org.estafette.training.simulation.SimulatedRun;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SimulatedRegionsTest {
  @TempDir Path dir;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          simulation.regions.count | 3 | 1 … 2
          regions.momentum | 1 | < 1
          regions.names | [a, a] | different names
          epochs | 1 | a region trains on
          simulation.lines.upload | 1 | simulation.lines in a run with regions
          simulation.nodes | [{ at = 1 }] | simulation.nodes in a run with regions
          simulation.parameters | 1e6 | simulation.parameters in a run with regions
          """)
  void whatRegionsCannotHaveShouldBeRefused(String key, String value, String reason) {
    assertThatThrownBy(() -> start(key, value))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(reason);
  }

  private void start(String key, String value) throws IOException {
    Map<String, String> settings =
        TinyRuns.settings(
            TinyRuns.text(dir),
            "workers.count",
            "2",
            "simulation.regions.count",
            "2",
            "simulation.regions.servers",
            "true",
            key,
            value);
    settings.remove("tokens");
    try (RunParts parts = TinyRuns.parts(ConfigReader.read(null, settings))) {
      new SimulatedRun(parts, new RunMonitor(12_800, _ -> {})).close();
    }
  }
}
