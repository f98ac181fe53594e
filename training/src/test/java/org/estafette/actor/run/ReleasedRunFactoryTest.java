package org.estafette.actor.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.estafette.actor.config.ConfigReader;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SuppressWarnings("deprecation")
final class ReleasedRunFactoryTest {
  @Test
  void shouldGiveTheLayoutToCommandsCopiedFromTheReleasedExample(@TempDir Path dir)
      throws Exception {
    Map<String, String> settings = Map.of("data.path", TinyRuns.text(dir).toString());
    try (RunParts parts =
            RunBuilder.open(
                org.estafette.training.config.ConfigReader.read(null, settings),
                ReadProgress.NONE,
                _ -> {});
        RunFactory released =
            RunFactory.open(ConfigReader.read(null, settings), ReadProgress.NONE, notice -> {})) {
      assertThat(released.layout().tensors()).isEqualTo(parts.model().layout().tensors());
    }
  }
}
