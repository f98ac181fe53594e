package org.estafette.training.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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

  private static final String OF_0_8 = "estafette.data.rules = 6\n";

  @TempDir Path dir;

  private Path trial(String head, Map<String, String> settings) throws IOException {
    return Files.writeString(
        Files.createTempFile(dir, "config", ".conf"),
        ConfigWriter.render(ConfigReader.read(null, settings)).replace(FolderFormat.HEAD, head));
  }

  @Test
  void furtherTrialsShouldGetTheMethodsThatAllEarlierOnesHad() throws IOException {
    List<Path> trials = List.of(trial(OF_0_8, ADAMW), dir.resolve("refused"), trial(OF_0_8, ADAMW));

    assertThat(EarlierTrials.options(trials, List.of("inner.rate")))
        .containsExactly("--set=inner.optimizer=adamw");
    assertThat(EarlierTrials.options(trials, List.of("inner.optimizer"))).isEmpty();
    assertThat(EarlierTrials.options(List.of(trial(OF_0_8, Map.of("tuning", "off"))), List.of()))
        .containsExactly("--set=tuning=off");
  }

  @Test
  void trialsOnAnotherSplitShouldGetNoSuccessors() throws IOException {
    List<Path> trials = List.of(trial("estafette.data.rules = 3\n", ADAMW));

    assertThatThrownBy(() -> EarlierTrials.options(trials, List.of()))
        .hasMessageContaining("held out other text");
  }

  @Test
  void trialsOfTodayShouldNeedNothing() throws IOException {
    assertThat(EarlierTrials.options(List.of(trial(FolderFormat.HEAD, ADAMW)), List.of()))
        .isEmpty();
  }
}
