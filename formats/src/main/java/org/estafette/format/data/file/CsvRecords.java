package org.estafette.format.data.file;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.dataformat.csv.CsvFactory;
import com.fasterxml.jackson.dataformat.csv.CsvParser;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;
import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.estafette.algorithm.data.UnicodeText;
import org.estafette.notice.Notice;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a table below the header that names its columns. Cells are separated by commas, tabs,
 * semicolons or bars, whichever gives a wanted column.
 */
public final class CsvRecords implements Records {
  private static final CsvFactory CSV =
      CsvFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).build())
          .build();

  private static final CsvFactory TRIMMING =
      CSV.rebuild().enable(CsvParser.Feature.TRIM_SPACES).build();

  /** Bytes at the beginning from which encoding and separator are recognised. */
  private static final int HEAD = 1 << 20;

  private static final String FENCE = "```";

  private final String file;
  private final Charset charset;
  private final CsvParser csv;
  private final List<String> row = new ArrayList<>();
  private final List<String> columns;
  private final List<Integer> wantedColumns;
  private final CsvForm form;

  /** The layout that the run's rules take for data; empty if there is none. */
  private final String unrecognised;

  /** The first line in which a wanted cell has a space at one end; 0 if there is none. */
  private int firstSpaced;

  private int line;

  /**
   * @param file for messages
   * @param encoding of a file that is not Unicode; null to recognise it
   */
  public CsvRecords(
      String file,
      InputStream bytes,
      @Nullable Charset encoding,
      Set<String> wanted,
      CsvForm.Rules rules)
      throws IOException {
    this.file = file;
    BufferedInputStream in = new BufferedInputStream(bytes);
    in.mark(HEAD);
    byte[] head = in.readNBytes(HEAD);
    in.reset();
    this.charset = recognise(head, encoding);
    String beginning = new String(UnicodeText.utf8(head, charset), StandardCharsets.UTF_8);
    char usual = DataFile.extension(file).equals("tsv") ? '\t' : ',';
    this.form = CsvForm.of(beginning, usual, wanted, rules);
    this.unrecognised =
        rules == CsvForm.Rules.LITERAL
            ? CsvForm.of(beginning, usual, wanted, CsvForm.Rules.BY_HEADER).layout()
            : "";
    // A decoder reports what a charset alone would replace.
    BufferedReader text = new BufferedReader(new InputStreamReader(in, charset.newDecoder()));
    this.csv = (form.padded() ? TRIMMING : CSV).createParser(text);
    csv.setSchema(CsvSchema.emptySchema().withColumnSeparator(form.separator()));

    skipToHeader(text);
    readFilledRow();
    this.columns = row.stream().map(String::strip).toList();
    this.wantedColumns = wanted.stream().map(columns::indexOf).filter(i -> i >= 0).toList();
    for (String name : wanted) {
      if (columns.indexOf(name) != columns.lastIndexOf(name)) {
        throw new UnreadableDataException(
            file, position() + ": several columns are named \"" + name + "\"; rename the others");
      }
    }
  }

  private static Charset recognise(byte[] head, @Nullable Charset configured) {
    Charset unicode = UnicodeText.encoding(head);
    if (unicode == null) {
      return configured != null ? configured : TextDecoder.detect(List.of(head));
    }
    // A beginning in ASCII says nothing about the rest.
    boolean ascii =
        head.length == HEAD
            && unicode.equals(StandardCharsets.UTF_8)
            && new String(head, unicode).chars().allMatch(c -> c < 0x80);
    return ascii && configured != null ? configured : unicode;
  }

  private void skipToHeader(BufferedReader text) throws IOException {
    try {
      text.mark(1);
      if (text.read() != '\uFEFF') {
        text.reset();
      }
      for (int i = 0; i < form.above(); i++) {
        text.readLine();
      }
    } catch (CharacterCodingException e) {
      throw wrongEncoding(e);
    }
  }

  /** The encoding in which the file is read. */
  public Charset charset() {
    return charset;
  }

  /** Whether wanted columns are read differently than by {@link CsvForm.Rules#LITERAL}. */
  public boolean hasLayout() {
    return !wantedColumns.isEmpty() && !form.layout().isEmpty();
  }

  /** How to get rid of layout that is read as data; empty if there is none. */
  public String remedy() {
    return unrecognised.isEmpty() ? "" : "a new run with data.rules = 5 leaves out " + unrecognised;
  }

  /** What the user should know about the rows so far. */
  public List<Notice> notices() {
    List<Notice> lines = new ArrayList<>();
    if (hasLayout()) {
      lines.add(Notice.note(file + " is read without " + form.layout()));
    }
    if (firstSpaced > 0) {
      lines.add(
          Notice.note(
              file
                  + " has cells that begin or end with a space, the first in line "
                  + firstSpaced
                  + "; these spaces are part of the text"
                  + (remedy().isEmpty() ? "" : ", but " + remedy())));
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
          position()
              + " has "
              + row.size()
              + " cells (expected "
              + columns.size()
              + ", as in the header): put a text that contains the separator in double quotes");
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

  /** The cells of the current row. */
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
    } catch (CharacterCodingException e) {
      throw wrongEncoding(e);
    } catch (JsonProcessingException e) {
      throw new UnreadableDataException(
          file, 0, "the row at " + position() + " is not valid CSV: " + e.getOriginalMessage(), e);
    }
  }

  private UnreadableDataException wrongEncoding(CharacterCodingException cause) {
    return new UnreadableDataException(
        file, 0, "it is not all " + charset + ": save it as UTF-8, or set data.encoding", cause);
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

  @Override
  public String position() {
    return "line " + line;
  }

  @Override
  public void close() throws IOException {
    csv.close();
  }
}
