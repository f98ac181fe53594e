package org.estafette.training.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.estafette.platform.Platform;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class ScriptOutputTest {
  @Test
  @Timeout(60)
  void shouldKeepTheOutputOfAProcessWithinItsLimit(@TempDir Path folder) throws Exception {
    Path output = Files.writeString(folder.resolve("trainer-0.out"), "a step\n".repeat(2_000_000));
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    TrainingProcess.start(Platform.current(), "it", List.of(java, "-version"), Map.of(), output)
        .end(30);
    while (Files.size(output) > 7_000_000 || Files.size(output) < 6_000_000) {
      Thread.sleep(10);
    }
    assertThat(OutputTail.read(output, 0)).anyMatch(line -> line.contains("version"));
  }
}
