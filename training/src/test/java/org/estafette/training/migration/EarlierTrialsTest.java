package org.estafette.training.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.ConfigWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EarlierTrialsTest {
  private static final Map<String, String> ADAMW = Map.of("inner.optimizer", "adamw");

  @TempDir Path dir;

  private Path trial(String head, Map<String, String> settings) throws IOException {
    return Files.writeString(
        Files.createTempFile(dir, "config", ".conf"),
        ConfigWriter.render(ConfigReader.read(null, settings)).replace(FolderFormat.HEAD, head));
  }

  @Test
  void furtherTrialsShouldGetTheMethodsThatAllEarlierOnesHad() throws IOException {
    List<Path> trials = List.of(trial("", ADAMW), dir.resolve("refused"), trial("", ADAMW));

    assertThat(EarlierTrials.options(trials, List.of("inner.rate")))
        .containsExactly("--set=inner.optimizer=adamw");
    assertThat(EarlierTrials.options(trials, List.of("inner.optimizer"))).isEmpty();
    assertThat(EarlierTrials.options(List.of(trial("", Map.of("tuning", "off"))), List.of()))
        .containsExactly("--set=tuning=off");
  }

  @Test
  void trialsOfTodayShouldNeedNothing() throws IOException {
    assertThat(EarlierTrials.options(List.of(trial(FolderFormat.HEAD, ADAMW)), List.of()))
        .isEmpty();
  }
}
