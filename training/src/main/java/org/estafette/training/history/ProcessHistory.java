package org.estafette.training.history;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.estafette.history.HistoryEvent;
import org.estafette.history.PeerEvent;
import org.estafette.history.PeerHistoryChecker;
import org.jspecify.annotations.Nullable;

/**
 * The history of one process.
 *
 * @param simulated whether it simulated the whole run
 * @param oneByOne whether each push increases the version by one
 * @param events in the order in which they were written
 * @param closed whether the process closed the file; if not, it was killed or is still running, and
 *     its last events may be missing
 * @param torn whether an incomplete last line was omitted
 */
record ProcessHistory(
    long run,
    boolean simulated,
    boolean oneByOne,
    List<HistoryEvent> events,
    boolean closed,
    boolean torn) {

  /**
   * Reads a file.
   *
   * @throws DamagedHistoryException if a line before the last is invalid or was changed
   * @throws IOException if it cannot be read
   */
  static ProcessHistory read(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return read(file, new Lines(in));
    }
  }

  /** What it has recorded of a run without a server. */
  PeerHistoryChecker.Part ofPeers() {
    return new PeerHistoryChecker.Part(
        run,
        events.stream().filter(PeerEvent.class::isInstance).map(PeerEvent.class::cast).toList(),
        closed,
        simulated);
  }

  /** Reads line by line, because the file of many workers may be larger than a string can be. */
  private static final class Lines {
    private final InputStream in;
    private final byte[] block = new byte[1 << 16];
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private int next;
    private int end;

    Lines(InputStream in) {
      this.in = in;
    }

    /** Null after the last line that has its end. */
    @Nullable String next() throws IOException {
      while (end >= 0) {
        for (int i = next; i < end; i++) {
          if (block[i] == '\n') {
            line.write(block, next, i - next);
            next = i + 1;
            String text = line.toString(StandardCharsets.UTF_8);
            line.reset();
            return text;
          }
        }
        line.write(block, next, end - next);
        next = 0;
        end = in.read(block);
      }
      return null;
    }

    /** Whether the process was killed while it wrote a line. */
    boolean torn() {
      return line.size() > 0;
    }
  }

  private static ProcessHistory read(Path file, Lines lines) throws IOException {
    List<HistoryEvent> events = new ArrayList<>();
    String sum = "";
    boolean closed = false;
    ObjectNode first = EventFormat.JSON.createObjectNode();
    int i = 0;
    for (String text = lines.next(); text != null; text = lines.next(), i++) {
      ObjectNode line = parse(file, i + 1, text);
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
        first.path("run").asLong(),
        first.path("process").asText().equals(HistoryRecorder.SIMULATION),
        i == 0 || first.path("one_by_one").asBoolean(),
        List.copyOf(events),
        closed,
        i == 0 || lines.torn());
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
