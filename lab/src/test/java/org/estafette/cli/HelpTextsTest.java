package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import org.junit.jupiter.api.Test;

/** conf/help.txt matches the commands' descriptions. */
final class HelpTextsTest {
  @Test
  void shouldBeUpToDate() throws Exception {
    assertThat(Files.readString(InProcessCli.ROOT.resolve("conf/help.txt")))
        .as("run dev/docs")
        .isEqualTo(HelpTexts.all());
  }
}
