package org.estafette.format.data;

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
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.estafette.algorithm.data.UnicodeText;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a table whose first row names the columns. Cells are separated by commas, tabs,
 * semicolons or bars, whichever gives a wanted column.
 */
final class CsvRecords implements Records {
  private static final CsvFactory CSV =
      CsvFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).build())
          .build();

  /** Bytes at the beginning from which encoding and separator are recognised. */
  private static final int HEAD = 1 << 20;

  private static final String SEPARATORS = ",\t;|";

  /** A first line with which Excel is told the separator. */
  private static final Pattern HINT = Pattern.compile("\"?sep=.\"?");

  private final String file;
  private final Charset charset;
  private final CsvParser csv;
  private final List<String> row = new ArrayList<>();
  private final List<String> columns;
  private final boolean hasWanted;
  private int line;

  /**
   * @param file for messages
   * @param encoding of a file that is not Unicode; null to recognise it
   */
  CsvRecords(String file, InputStream bytes, @Nullable Charset encoding, Set<String> wanted)
      throws IOException {
    this.file = file;
    BufferedInputStream in = new BufferedInputStream(bytes);
    in.mark(HEAD);
    byte[] head = in.readNBytes(HEAD);
    in.reset();
    this.charset = recognise(head, encoding);
    List<String> first =
        new String(UnicodeText.utf8(head, charset), StandardCharsets.UTF_8)
            .lines()
            .filter(text -> !text.isBlank())
            .limit(2)
            .toList();
    boolean hint = !first.isEmpty() && HINT.matcher(first.getFirst()).matches();
    String header = first.isEmpty() ? "" : hint ? first.getLast() : first.getFirst();
    // A decoder reports what a charset alone would replace.
    BufferedReader text = new BufferedReader(new InputStreamReader(in, charset.newDecoder()));
    this.csv = CSV.createParser(text);
    csv.setSchema(CsvSchema.emptySchema().withColumnSeparator(separator(header, wanted)));
    skipByteOrderMark(text);
    if (hint) {
      readFilledRow();
    }
    readFilledRow();
    this.columns = row.stream().map(String::strip).toList();
    this.hasWanted = wanted.stream().anyMatch(columns::contains);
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

  /** The separator that gives a wanted column beside others; else the first that occurs. */
  private char separator(String header, Set<String> wanted) {
    List<String> used = Arrays.stream(SEPARATORS.split("")).filter(header::contains).toList();
    for (String separator : used) {
      if (Arrays.stream(header.split(Pattern.quote(separator)))
          .anyMatch(name -> wanted.contains(name.replace("\"", "").strip()))) {
        return separator.charAt(0);
      }
    }
    if (!used.isEmpty()) {
      return used.getFirst().charAt(0);
    }
    return DataFile.extension(file).equals("tsv") ? '\t' : ',';
  }

  private void skipByteOrderMark(BufferedReader text) throws IOException {
    try {
      text.mark(1);
      if (text.read() != '\uFEFF') {
        text.reset();
      }
    } catch (CharacterCodingException e) {
      throw wrongEncoding(e);
    }
  }

  /** The encoding in which the file is read. */
  Charset charset() {
    return charset;
  }

  @Override
  public boolean next() throws IOException {
    boolean found = readFilledRow();
    // Files that were concatenated repeat their header.
    while (found && columns.size() > 1 && row.equals(columns)) {
      found = readFilledRow();
    }
    if (found && hasWanted && row.stream().skip(columns.size()).anyMatch(c -> !c.isBlank())) {
      throw new UnreadableDataException(
          file,
          position()
              + " has "
              + row.size()
              + " cells (expected "
              + columns.size()
              + ", as in the header): put a text that contains the separator in double quotes");
    }
    return found;
  }

  private boolean readFilledRow() throws IOException {
    try {
      while (csv.nextToken() != null) {
        row.clear();
        line = csv.currentLocation().getLineNr();
        while (csv.nextToken() == JsonToken.VALUE_STRING) {
          row.add(csv.getText());
        }
        if (!row.stream().allMatch(String::isBlank)) {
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
