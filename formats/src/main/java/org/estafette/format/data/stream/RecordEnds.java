package org.estafette.format.data.stream;

import org.estafette.format.data.file.CsvForm;
import org.estafette.format.data.file.DataFile;

/** Finds where the records of a file end, while it is read from front to back. */
@FunctionalInterface
interface RecordEnds {
  RecordEnds LINES = (bytes, at) -> bytes[at] == '\n';

  /** Whether a record ends with this byte. Each byte is shown once, and may be changed. */
  boolean ends(byte[] bytes, int at);

  /**
   * @param head the beginning of the file, decoded as ISO 8859-1
   */
  static RecordEnds of(DataFile format, String head) {
    if (format == DataFile.CSV) {
      String header = head.lines().findFirst().orElse("");
      return new Rows(CsvForm.of(header, ',', _ -> false, CsvForm.Rules.LITERAL).separator());
    }
    boolean spread =
        format == DataFile.JSON_RECORDS
            && head.matches("(?s)(\u00EF\u00BB\u00BF)?\\s*(\\[\\s*\\{|\\{\\s*\\n\\s*\").*");
    return spread ? new JsonObjects() : LINES;
  }

  /** The rows of a table, whose quoted cells may have line breaks. */
  final class Rows implements RecordEnds {
    private final char separator;
    private boolean quoted;

    /** A quote opens a cell only at its start, or is the second of a pair within one. */
    private boolean mayOpen = true;

    private Rows(char separator) {
      this.separator = separator;
    }

    @Override
    public boolean ends(byte[] bytes, int at) {
      byte next = bytes[at];
      if (next == '"' && (quoted || mayOpen)) {
        quoted = !quoted;
        mayOpen = true;
      } else {
        mayOpen = next == separator || next == '\n' || (mayOpen && next == ' ');
      }
      return next == '\n' && !quoted;
    }
  }

  /** Turns an array of objects, or objects that go over several lines, into JSON lines. */
  final class JsonObjects implements RecordEnds {
    private int depth;
    private boolean quoted;
    private boolean escaped;
    private boolean complete;

    private JsonObjects() {}

    @Override
    public boolean ends(byte[] bytes, int at) {
      byte next = bytes[at];
      if (quoted) {
        quoted = escaped || (next != '"' && next != '\n');
        escaped = !escaped && next == '\\';
        // No string has a line break. This one is damaged, and must not swallow all that follows.
        depth = next == '\n' ? 0 : depth;
        return next == '\n';
      }
      quoted = next == '"';
      if (next == '{' || (next == '}' && depth > 0)) {
        depth += next == '{' ? 1 : -1;
        complete = depth == 0;
      } else if (next == '\n' || (depth == 0 && (next == ',' || next == '[' || next == ']'))) {
        boolean ends = complete;
        complete = false;
        bytes[at] = (byte) (ends ? '\n' : ' ');
        return ends;
      }
      return false;
    }
  }
}
