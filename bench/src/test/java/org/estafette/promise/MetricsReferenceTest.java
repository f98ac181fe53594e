package org.estafette.promise;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The manual has a row for each field of {@code metrics.jsonl}, and for no other. */
final class MetricsReferenceTest {
  private static final Pattern FIELD =
      Pattern.compile("metrics\\.jsonl \\(type=(\\w+)\\)\\.(\\S+) (?:\"(.*)\"|.*)");

  /** Several fields hold a score, whose own fields have one table. */
  private static final Pattern SCORE =
      Pattern.compile("(progress (?:score\\.before|score\\.after|rewards\\.held_out))\\.(.*)");

  private static final Pattern TABLE =
      Pattern.compile("\\| field of `?([a-z ]+)`? \\| unit \\| meaning \\|\n.*\n((?:\\|.*\n)+)");

  @Test
  void theTablesShouldHaveExactlyTheFieldsThatARunCanWrite() throws Exception {
    Map<String, String> meanings = meanings();
    Set<String> written = new TreeSet<>();
    for (String line : RecordFields.all()) {
      Matcher field = FIELD.matcher(line);
      // The page names the time of all lines once, above its tables.
      if (!field.matches() || field.group(2).equals("seconds")) {
        continue;
      }
      String name = field.group(1) + " " + field.group(2);
      Matcher score = SCORE.matcher(name);
      written.addAll(
          score.matches() ? List.of(score.group(1), "a score " + score.group(2)) : List.of(name));
      if (field.group(3) != null) {
        assertThat(meanings.get(name)).as("values of " + name).contains("`" + field.group(3) + "`");
      }
    }

    assertThat(meanings.keySet())
        .as("the rows of docs/metrics-file.md and of the extensions' pages")
        .containsExactlyInAnyOrderElementsOf(written);
  }

  /** By the type of line and the field, as in "push mix.held". */
  private static Map<String, String> meanings() throws IOException {
    List<Path> pages = new ArrayList<>(List.of(Offered.ROOT.resolve("docs/metrics-file.md")));
    try (Stream<Path> extensions = Files.list(Offered.ROOT.resolve("extensions"))) {
      extensions.map(one -> one.resolve("README.md")).filter(Files::exists).forEach(pages::add);
    }
    Map<String, String> meanings = new HashMap<>();
    for (Path page : pages) {
      for (Matcher table = TABLE.matcher(Files.readString(page)); table.find(); ) {
        for (String row : table.group(2).lines().toList()) {
          String[] cells = row.substring(1).split("\\|");
          assertThat(cells).as(row).hasSize(3).noneMatch(String::isBlank);
          for (String name : cells[0].replaceAll("[` ]", "").split(",", -1)) {
            meanings.put(table.group(1) + " " + name, cells[2]);
          }
        }
      }
    }
    return meanings;
  }
}
