package org.estafette.cli.job;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import org.junit.jupiter.api.Test;
import java.util.Map;
import org.estafette.training.config.ConfigReader;

final class PrivateJobTest {
  @Test
  void privacyShouldBeRefused() {
    assertThatThrownBy(() -> TaskSettings.refuseFixedParts(ConfigReader.set(Map.of("privacy.epsilon", "8"))))
        .hasMessageStartingWith("--job with privacy.epsilon");
  }
}
