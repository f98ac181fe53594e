package org.estafette.actor.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The defaults of {@code --model} apply only to keys that the user has not set under any alias. */
final class TrainingOptionsTest {
  private final TrainingOptions options = new TrainingOptions();

  @BeforeEach
  void propose() {
    options.defaults = Map.of("model.context", "512", "inner.rate", "0.25");
  }

  @Test
  void defaultsShouldApplyIfNothingIsSet() {
    assertThat(options.read(null).model().context()).isEqualTo(512);
    assertThat(options.read(null).inner().rate()).isEqualTo(0.25);
  }

  @Test
  void optionsShouldOverrideDefaults() {
    options.set = List.of("model.gpt.context=64", "estafette.inner.rate=0.5");
    assertThat(options.read(null).model().context()).isEqualTo(64);
    assertThat(options.read(null).inner().rate()).isEqualTo(0.5);
  }

  @Test
  void aFileShouldOverrideDefaults(@TempDir Path dir) throws Exception {
    options.conf =
        Files.writeString(
            dir.resolve("run.conf"), "estafette { model.gpt.context = 64, inner.rate = 0.5 }");
    assertThat(options.read(null).model().context()).isEqualTo(64);
    assertThat(options.read(null).inner().rate()).isEqualTo(0.5);
  }
}
