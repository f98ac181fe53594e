package org.estafette.format.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.estafette.format.chat.Question;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Records have the values that Python shows for them, and a missing value is named. */
class RecordValuesTest extends ChatFolder {

  private List<Map<String, @Nullable Object>> columns(Path file, String reading) {
    return measured(file, "problems", "true", "reading", reading).stream()
        .map(problem -> Question.behind(problem).columns())
        .toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"json.parquet", "json.arrow"})
  void jsonColumnsShouldBeDecodedExceptInEarlierRuns(String name) {
    Path file = CHATS.resolve(name);
    List<Map<String, @Nullable Object>> rows = columns(file, "");
    assertThat(rows.stream().map(row -> row.get("completion")))
        .containsExactly("Paris", 7, Map.of("b", List.of(1.5)));
    assertThat(rows.getFirst())
        .containsEntry("tags", List.of("Paris", Collections.singletonMap("a", null)))
        .containsEntry("about", Map.of("value", "Paris", "plain", "\"x\""));
    assertThat(marked(file, "skip-bad-records", "true").getFirst()).contains("[Paris</s>]");
    assertThat(marked(file, "reading", "undecoded-json").getFirst()).contains("[\"Paris\"</s>]");
    assertThat(columns(file, "undecoded-json").getFirst()).containsEntry("completion", "\"Paris\"");
  }

  @Test
  void rowsFromPythonShouldKeepTheirTypes() throws IOException {
    String row =
        "{'prompt':'Q','completion':{'estafette:date':'2020-01-03'},'day':'2020-01-02','n':%s}\n";
    Path file = json("data.python.jsonl", row.formatted("1") + row.formatted("2.5"));
    assertThat(columns(file, "undecoded-json").getFirst())
        .containsEntry("day", "2020-01-02")
        .containsEntry("n", 1)
        .containsEntry("completion", Map.of("estafette:date", "2020-01-03"));
    assertThat(marked(file).getFirst()).contains("[2020-01-03</s>]");
  }

  @Test
  void anEmptyFieldShouldBeNamedOnceWithItsCount() throws IOException {
    String empty = "{'prompt':'Q','completion':null,'n':1}\n".repeat(1200);
    Path some = json("some.jsonl", "{'prompt':'Q','completion':'A'}\n" + empty);
    Path all = json("all.jsonl", empty);
    for (Path file : List.of(some, all)) {
      assertThatThrownBy(() -> marked(file))
          .hasMessageContainingAll("completion is empty in 1,200 rows", "line 2, line 3")
          .satisfies(e -> assertThat(e.getMessage()).hasLineCount(2));
    }
    assertThat(marked(some, "skip-bad-records", "true")).containsExactly(PLAIN);
    Path named = json("named.jsonl", "{'q':'Q','a':'A'}\n{'q':null,'a':'A'}\n");
    assertThatThrownBy(() -> marked(named, "fields", "prompt=q,completion=a"))
        .hasMessageContaining("q is empty in 1 row (expected a value): line 2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"empty.parquet", "empty.arrow"})
  void aTableWithoutRowsShouldSaySo(String name) {
    assertThatThrownBy(() -> marked(CHATS.resolve(name))).hasMessageContaining("it has no rows");
  }
}
