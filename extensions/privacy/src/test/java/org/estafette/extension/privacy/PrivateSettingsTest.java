package org.estafette.extension.privacy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.ConfigWriter;
import org.estafette.training.config.RunConfig;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the core does differently once a run asks for privacy. */
final class PrivateSettingsTest {
  @TempDir Path dir;

  @Test
  void privateRoundsShouldBeFewAndEqualAlsoWithALargerBudget() throws IOException {
    RunConfig noisy = ConfigReader.read(null, Map.of("strategy", "sync", "privacy.epsilon", "8"));
    assertThat(noisy.localSteps().count()).isEqualTo(20);
    assertThat(noisy.localSteps().schedule().name()).isEqualTo("fixed");
    Path file = Files.writeString(dir.resolve("config.conf"), ConfigWriter.render(noisy));
    assertThat(
            ConfigReader.recorded(file, ConfigReader.set(Map.of("privacy.epsilon", "16")))
                .localSteps())
        .isEqualTo(noisy.localSteps());
  }

  @ParameterizedTest
  @CsvSource({
    "privacy.secure-aggregation, true, false",
    "privacy.epsilon, 3, false",
    "seed, 1, true"
  })
  void onlyOtherRunsShouldServeTheirDataAndDivideBatches(String key, String value, boolean open)
      throws Exception {
    try (RunParts parts =
        TinyRuns.parts(TinyRuns.text(dir), "strategy", "sync", "workers.count", "3", key, value)) {
      assertThat(parts.config().network().files().serveData()).isEqualTo(open);
      assertThat(parts.engine().divides()).isEqualTo(open);
    }
  }

  @Test
  void overlappedRoundsShouldRefuseMasks() {
    assertThatThrownBy(() ->
            TinyRuns.parts(
                TinyRuns.text(dir),
                "strategy",
                "sync",
                "exchange.overlap",
                "true",
                "privacy.secure-aggregation",
                "true"))
        .hasMessageContainingAll("exchange.overlap", "privacy.secure-aggregation");
  }
}
