package org.estafette.training.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.ConfigWriter;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.simulation.SimulatedRun;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The tests of the core have no extension, like a program that depends on the core alone. */
final class MissingExtensionsTest {
  @TempDir Path dir;

  @ParameterizedTest
  @CsvSource({
    "stages.count, 2, stages.count",
    "paths.modules, 2, paths.modules",
    "regions.names, [eu], regions.names",
    "regions.pushes, 4, regions.pushes",
    "core.layers, 1, core.layers",
    "privacy.secure-aggregation, true, privacy.secure-aggregation",
    "privacy.epsilon, 8, privacy.epsilon",
    "privacy.personal, [ln_f], privacy.personal"
  })
  void aRunShouldBeRefusedInsteadOfTrainingWithoutWhatItNames(
      String key, String value, String name) {
    assertThatThrownBy(() -> start("model.gpt.layers", "2", "strategy", "sync", key, value))
        .isInstanceOf(ConfigException.class)
        .hasMessageStartingWith(name + " needs an extension that is not on the class path");
  }

  @Test
  void aStoredRunShouldOpenUnlessItHasUsedTheExtension() throws IOException {
    Path file = dir.resolve("config.conf");
    RunConfig run = ConfigReader.read(null, Map.of("seed", "7"));
    String recorded = ConfigWriter.render(run) + "estafette.core { width = 1.0, layers = %s }";
    Files.writeString(file, recorded.replace("layers = %s", "layers = all"));
    assertThat(ConfigReader.recorded(file).seed()).isEqualTo(7);
    Files.writeString(file, recorded.replace("layers = %s", "layers = 1"));
    assertThatThrownBy(() -> ConfigReader.recorded(file))
        .hasMessageStartingWith("core.layers needs an extension");
  }

  @ParameterizedTest
  @CsvSource({
    "privacy.epsilon, 8, off",
    "privacy.secure-aggregation, true, false",
    "privacy.personal, [ln_f], []"
  })
  void aPrivateRunShouldBeNeitherJoinedNorResumedInTheClear(String key, String on, String off)
      throws IOException {
    RunConfig run = ConfigReader.read(null, Map.of("strategy", "sync"));
    String sent = ConfigWriter.renderForNodes(run);
    String line = "\nestafette." + key + " = " + on;
    Path stored = Files.writeString(dir.resolve("config.conf"), ConfigWriter.render(run) + line);
    Settings nothing = ConfigReader.set(Map.of());
    Settings switchedOff = ConfigReader.set(Map.of(key, off));
    List<ThrowingCallable> attempts =
        List.of(
            () -> ConfigReader.joined(sent + line, nothing),
            () -> ConfigReader.joined(sent + line, switchedOff),
            () -> ConfigReader.joined(sent, ConfigReader.set(Map.of(key, on))),
            () -> ConfigReader.recorded(stored),
            () -> ConfigReader.recorded(stored, switchedOff));
    for (ThrowingCallable attempt : attempts) {
      assertThatThrownBy(attempt, "attempt %d", attempts.indexOf(attempt))
          .isInstanceOf(ConfigException.class)
          .hasMessageContaining("privacy");
    }
  }

  private void start(String... settings) throws Exception {
    try (RunParts parts = TinyRuns.parts(TinyRuns.text(dir), settings);
        SimulatedRun run = new SimulatedRun(parts, new RunMonitor(12_800, _ -> {}))) {
      run.start();
    }
  }
}
