package org.estafette.cli.job;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.estafette.training.config.ConfigReader;
import org.junit.jupiter.api.Test;

final class PrivateJobTest {
  @Test
  void privacyShouldBeRefused() {
    assertThatThrownBy(
            () -> TaskSettings.refuseFixedParts(ConfigReader.set(Map.of("privacy.epsilon", "8"))))
        .hasMessageStartingWith("--job with privacy.epsilon");
  }
}
