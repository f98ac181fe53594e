package org.estafette.actor.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.estafette.algorithm.data.ReadProgress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SuppressWarnings("deprecation")
final class ReleasedRunFactoryTest {
  @Test
  void shouldGiveTheLayoutToCommandsCopiedFromTheReleasedExample(@TempDir Path dir)
      throws Exception {
    try (RunParts parts = TinyRuns.parts(TinyRuns.text(dir));
        RunFactory released = RunFactory.open(parts.config(), ReadProgress.NONE, notice -> {})) {
      assertThat(released.layout().tensors()).isEqualTo(parts.model().layout().tensors());
    }
  }
}
