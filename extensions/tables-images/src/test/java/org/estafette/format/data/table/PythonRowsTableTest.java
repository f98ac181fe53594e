package org.estafette.format.data.table;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.estafette.format.data.ChatFolder;
import org.junit.jupiter.api.Test;

/** The rows that Python hands over can be read as a table. */
final class PythonRowsTableTest extends ChatFolder {
  @Test
  void cellsShouldBeTheValuesAsText() throws IOException {
    String row =
        "{'prompt':'Q','completion':{'estafette:date':'2020-01-03'},'day':'2020-01-02','n':%s}\n";
    Path file = json("data.python.jsonl", row.formatted("1") + row.formatted("2.5"));
    TableCells table =
        new TableReader(file, List.of("n"), null, _ -> {}).read(StandardCharsets.UTF_8);
    assertThat(table.names()).containsExactly("prompt", "completion", "day", "n");
    assertThat(table.rows().getLast().get(3)).isEqualTo("2.5");
  }
}
