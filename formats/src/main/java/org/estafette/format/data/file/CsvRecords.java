package org.estafette.format.data.file;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.csv.CsvParser;
import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/** The rows of a table below the header that names its columns, which {@link CsvForm} finds. */
public final class CsvRecords implements Records {
  /** Bytes at the beginning in which the header is sought. */
  private static final int HEAD = 1 << 20;

  private static final String FENCE = "```";

  private final String file;
  private final CsvParser csv;
  private final List<String> row = new ArrayList<>();
  private final List<String> columns;
  private final List<Integer> wantedColumns;
  private final CsvForm form;

  /** The first line in which a wanted cell has a space at one end; 0 if there is none. */
  private int firstSpaced;

  private int line;

  /**
   * @param file for messages
   * @param encoding of a file without a byte-order mark
   * @param wanted tells the names of the columns that are to be read
   */
  public CsvRecords(
      String file,
      InputStream bytes,
      Charset encoding,
      Predicate<String> wanted,
      CsvForm.Rules rules)
      throws IOException {
    this.file = file;
    BufferedInputStream in = new BufferedInputStream(TextDecoder.open(bytes, encoding));
    in.mark(HEAD);
    String beginning = new String(in.readNBytes(HEAD), StandardCharsets.UTF_8);
    in.reset();
    char usual = DataFile.extension(file).equals("tsv") ? '\t' : ',';
    this.form = CsvForm.of(beginning, usual, wanted, rules);
    BufferedReader text = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
    for (int i = 0; i < form.above(); i++) {
      text.readLine();
    }
    this.csv = CsvForm.parser(text, form.separator(), form.padded());

    readFilledRow();
    this.columns = row.stream().map(String::strip).toList();
    this.wantedColumns =
        IntStream.range(0, columns.size())
            .filter(i -> wanted.test(columns.get(i)))
            .boxed()
            .toList();
    for (String name : columns.stream().filter(wanted).toList()) {
      if (columns.indexOf(name) != columns.lastIndexOf(name)) {
        throw new UnreadableDataException(
            file, position() + ": several columns are named \"" + name + "\"; rename the others");
      }
    }
  }

  public CsvForm form() {
    return form;
  }

  /** What the user should know about the rows so far. */
  public List<Notice> notices() {
    List<Notice> lines = new ArrayList<>();
    if (!wantedColumns.isEmpty() && !form.layout().isEmpty()) {
      lines.add(Notice.note(file + " is read without " + form.layout()));
    }
    if (firstSpaced > 0) {
      String spaced = " has cells that begin or end with a space, the first in line " + firstSpaced;
      lines.add(Notice.note(file + spaced + "; these spaces are part of the text"));
    }
    return lines;
  }

  @Override
  public boolean next() throws IOException {
    boolean found = readFilledRow();
    // Files that were concatenated repeat their header.
    while (found && columns.size() > 1 && row.equals(columns)) {
      found = readFilledRow();
    }
    if (found
        && !wantedColumns.isEmpty()
        && row.stream().skip(columns.size()).anyMatch(c -> !c.isBlank())) {
      throw new UnreadableDataException(
          file,
          Texts.format(
              "%s has %s cells (expected %s, as in the header in line %s): put a text that contains"
                  + " the separator in double quotes",
              position(), row.size(), columns.size(), form.above() + 1));
    }
    if (found && firstSpaced == 0 && wantedColumns.stream().anyMatch(this::isSpaced)) {
      firstSpaced = line;
    }
    return found;
  }

  private boolean isSpaced(int column) {
    return column < row.size()
        && (row.get(column).startsWith(" ") || row.get(column).endsWith(" "));
  }

  private boolean readFilledRow() throws IOException {
    while (nextRow()) {
      if (!row.stream().allMatch(String::isBlank)) {
        return true;
      }
    }
    return false;
  }

  public List<String> cells() {
    return row;
  }

  /** Moves to the next row that pandas would count, even if all its cells are empty. */
  public boolean nextRow() throws IOException {
    try {
      while (csv.nextToken() != null) {
        row.clear();
        line = form.above() + csv.currentLocation().getLineNr();
        while (csv.nextToken() == JsonToken.VALUE_STRING) {
          row.add(csv.getText());
        }
        boolean closing = form.title().startsWith(FENCE) && row.equals(List.of(FENCE));
        if (!closing && (row.size() > 1 || !row.stream().allMatch(String::isBlank))) {
          return true;
        }
      }
      return false;
    } catch (JsonProcessingException e) {
      throw new UnreadableDataException(
          file, 0, "the row at " + position() + " is not valid CSV: " + e.getOriginalMessage(), e);
    }
  }

  @Override
  public @Nullable String text(String field) {
    int column = columns.indexOf(field);
    return column < 0 || column >= row.size() ? null : row.get(column);
  }

  @Override
  public @Nullable Object value(String field) {
    return text(field);
  }

  @Override
  public List<String> fields() {
    return columns;
  }

  public int line() {
    return line;
  }

  @Override
  public String position() {
    return "line " + line;
  }

  @Override
  public void close() throws IOException {
    csv.close();
  }
}
