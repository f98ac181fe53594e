package org.estafette.training.history;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.estafette.history.HistoryEvent;

/**
 * The history of one process.
 *
 * @param oneByOne whether each push increases the version by one
 * @param events in the order in which they were written
 * @param closed whether the process closed the file; if not, it was killed or is still running, and
 *     its last events may be missing
 * @param torn whether an incomplete last line was omitted
 */
record ProcessHistory(boolean oneByOne, List<HistoryEvent> events, boolean closed, boolean torn) {

  /**
   * Reads a file.
   *
   * @throws DamagedHistoryException if a line before the last is invalid or was changed
   * @throws IOException if it cannot be read
   */
  static ProcessHistory read(Path file) throws IOException {
    byte[] content = Files.readAllBytes(file);
    String text = new String(content, StandardCharsets.UTF_8);
    boolean complete = text.endsWith("\n");
    List<String> lines = new ArrayList<>(text.lines().toList());
    if (!complete && !lines.isEmpty()) {
      lines.removeLast(); // The process was killed while it wrote this line.
    }
    if (lines.isEmpty()) {
      return new ProcessHistory(true, List.of(), false, !complete);
    }
    List<HistoryEvent> events = new ArrayList<>();
    String sum = "";
    boolean closed = false;
    ObjectNode first = EventFormat.JSON.createObjectNode();
    for (int i = 0; i < lines.size(); i++) {
      ObjectNode line = parse(file, i + 1, lines.get(i));
      String seen = line.path(HistoryFile.SUM).asText();
      line.remove(HistoryFile.SUM);
      sum = HistoryFile.sum(sum, line.toString());
      if (!sum.equals(seen)) {
        throw new DamagedHistoryException(
            file,
            i + 1,
            "sum=" + seen + " (expected " + sum + "): this line or an earlier one was changed");
      }
      if (i == 0) {
        first = line;
        if (line.path("schema").asInt() != HistoryFile.SCHEMA) {
          throw new DamagedHistoryException(
              file, 1, "schema=" + line.path("schema") + " (expected " + HistoryFile.SCHEMA + ")");
        }
      } else if (line.path("fact").asText().equals("end")) {
        closed = true;
      } else {
        events.add(event(file, i + 1, line));
      }
    }
    return new ProcessHistory(
        first.path("one_by_one").asBoolean(), List.copyOf(events), closed, !complete);
  }

  private static ObjectNode parse(Path file, int number, String line) throws IOException {
    try {
      if (EventFormat.JSON.readTree(line) instanceof ObjectNode o) {
        return o;
      }
    } catch (JsonProcessingException e) {
      throw new DamagedHistoryException(file, number, "not JSON: " + e.getOriginalMessage());
    }
    throw new DamagedHistoryException(file, number, "not a JSON object");
  }

  private static HistoryEvent event(Path file, int number, JsonNode line) throws IOException {
    try {
      return EventFormat.read(line);
    } catch (IOException e) {
      throw new DamagedHistoryException(file, number, String.valueOf(e.getMessage()));
    }
  }
}
