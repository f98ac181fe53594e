package org.estafette.actor.run;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.estafette.actor.config.ConfigException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MemoryNeedTest {
  @Test
  void allWorkersOfAMachineShouldFitTogether() {
    MemoryNeed need = new MemoryNeed(3_000_000_000L, 1_000_000_000L);
    assertThatCode(() -> need.check(2, true, 7_000_000_000L)).doesNotThrowAnyException();
    assertThatCode(() -> need.check(3, false, 9_000_000_000L)).doesNotThrowAnyException();
    assertThatThrownBy(() -> need.check(3, true, 9_000_000_000L))
        .isInstanceOf(ConfigException.class)
        .hasMessage(
            "3 workers and the server need 10.0 GB of memory, 3.0 GB each (expected at most the"
                + " 9.0 GB available): use fewer workers, a smaller model.batch or a smaller"
                + " model");
  }

  @Test
  void anOversizedModelShouldBeRefusedBeforeAllocating(@TempDir Path dir) throws Exception {
    try (TrainingParts parts =
        TinyRuns.parts(TinyRuns.text(dir), "model.gpt.width", "32768", "model.gpt.layers", "400")) {
      assertThatThrownBy(() -> parts.memory().check(1, true))
          .isInstanceOf(ConfigException.class)
          .hasMessageContaining("1 workers and the server need");
    }
    try (TrainingParts parts = TinyRuns.parts(TinyRuns.text(dir))) {
      assertThatCode(() -> parts.memory().check(2, true)).doesNotThrowAnyException();
    }
  }
}
