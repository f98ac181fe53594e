package org.estafette.lab.reproduce;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class SpeedupTablesTest {
  private static final Path ROOT = Path.of(System.getProperty("estafette.root"));

  @Test
  void theManualShouldHaveTheRecordedSpeedups() throws IOException {
    for (String page : SpeedupTables.PAGES) {
      assertThat(Files.readString(ROOT.resolve(page)))
          .as("%s; run dev/docs", page)
          .contains("from the recorded results. -->\n\n|")
          .isEqualTo(new SpeedupTables(ROOT).page(page));
    }
  }

  @Test
  void theReadmeShouldQuoteOneRecordedSpeedup() throws IOException {
    SpeedupTables tables = new SpeedupTables(ROOT);
    String recorded = SpeedupTables.PAGES.stream().map(tables::page).collect(Collectors.joining());

    assertThat(
            Pattern.compile("\\d\\.\\d\\d \\(\\d\\.\\d\\d to \\d\\.\\d\\d\\)")
                .matcher(Files.readString(ROOT.resolve("README.md")))
                .results()
                .map(MatchResult::group))
        .hasSize(1)
        .allSatisfy(figure -> assertThat(recorded).contains(figure));
  }
}
