package org.estafette.format.data.file;

import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.dataformat.csv.CsvFactory;
import com.fasterxml.jackson.dataformat.csv.CsvParser;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.estafette.format.chat.VisibleText;

/**
 * How a CSV file is laid out, as its beginning shows.
 *
 * <p>The header is the first of 30 lines that has a wanted column, with a comma, a tab, a semicolon
 * or a bar between its cells. A line that has nothing else is a title if a wider one repeats it.
 *
 * <p>A title that has a wanted column's name among other cells is taken for the header.
 *
 * <p>Unquoted spaces count as padding if they follow the header's separators or, except with {@code
 * --chat-template none}, most separators of the first lines.
 *
 * @param above the number of lines before the header
 * @param title the first of those lines that is neither blank nor {@code sep=;}; else empty
 * @param padded whether spaces around a cell are only layout
 * @param found false if no line has a wanted column. The header is then the first with several
 *     cells, so that an error can list them.
 */
public record CsvForm(int above, String title, char separator, boolean padded, boolean found) {
  /** How much of a file may be taken for layout. */
  public enum Rules {
    /** Nothing is taken for layout. */
    LITERAL,
    /**
     * Titles are layout, and so are spaces if the header has them too. Other spaces stay, because
     * texts that are joined need them.
     */
    BY_HEADER,
    /** As {@link #BY_HEADER}, and a space that follows most separators is layout too. */
    BY_ROWS,
    /**
     * As {@link #BY_ROWS}, and so are whole rows above the header, which spreadsheets have for
     * groups of columns.
     */
    TABLE
  }

  private static final CsvFactory CSV =
      CsvFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).build())
          .build();

  private static final CsvFactory TRIMMING =
      CSV.rebuild().enable(CsvParser.Feature.TRIM_SPACES).build();

  private static final String SEPARATORS = ",\t;|";

  /** The header is looked for in this many lines. */
  private static final int TOP = 30;

  /** Spaces around cells are looked for in this many lines. */
  private static final int SAMPLE = 200;

  /** A first line with which Excel is told the separator. */
  private static final Pattern HINT = Pattern.compile("\"?sep=.\"?");

  /**
   * A line that may be the header, if its cells are separated so.
   *
   * @param cells those that are not empty
   * @param names those that are wanted
   */
  private record Line(int index, char separator, List<String> cells, List<String> names) {
    /** A cell may happen to hold one wanted name, such as "text", and the column be missing. */
    boolean mayBeRowOf(Line first, String text) {
      int width = first.cells.size() + (text.charAt(0) == separator ? 1 : 0);
      return index > first.index
          && names.size() == 1
          && width >= Math.max(2, cells.size())
          && !text.startsWith("#");
    }

    boolean isTitleOf(Line other) {
      return cells.size() == 1
          && other.cells.size() > 1
          && other.names.stream().anyMatch(cells.getFirst()::equalsIgnoreCase);
    }
  }

  /**
   * @param head the beginning of the file
   * @param usual the separator of a file with one column
   * @param wanted tells the names of the columns that are to be read
   */
  public static CsvForm of(String head, char usual, Predicate<String> wanted, Rules rules) {
    List<String> texts = head.lines().limit(SAMPLE).toList();
    List<Line> lines =
        IntStream.range(0, Math.min(TOP, texts.size()))
            .filter(i -> !HINT.matcher(texts.get(i)).matches())
            .mapToObj(i -> line(texts, i, usual, wanted))
            .filter(line -> !line.cells.isEmpty())
            .limit(rules == Rules.LITERAL ? 1 : TOP)
            .toList();
    if (lines.isEmpty()) {
      return new CsvForm(0, "", usual, false, false);
    }
    Line first = lines.getFirst();
    Line header =
        lines.stream()
            .filter(line -> !line.names.isEmpty() && lines.stream().noneMatch(line::isTitleOf))
            .findFirst()
            .filter(line -> rules == Rules.TABLE || !line.mayBeRowOf(first, texts.get(first.index)))
            .or(() -> lines.stream().filter(line -> line.cells.size() > 1).findFirst())
            .orElse(first);
    String rows = String.join("\n", texts.subList(header.index + 1, texts.size()));
    boolean padded =
        rules != Rules.LITERAL
            && header.cells.size() > 1
            && (isPadded(texts.get(header.index).replaceAll(" +", " "), header.separator)
                || (rules != Rules.BY_HEADER && isPadded(rows, header.separator)));
    String title = header.equals(first) ? "" : texts.get(first.index);
    return new CsvForm(header.index, title, header.separator, padded, !header.names.isEmpty());
  }

  /** Takes the separator that gives the most wanted columns, and then the most cells. */
  private static Line line(List<String> texts, int index, char usual, Predicate<String> wanted) {
    return (usual + SEPARATORS)
        .chars()
        .distinct()
        .mapToObj(separator -> {
          List<String> cells = cells(texts.subList(index, texts.size()), (char) separator);
          return new Line(index, (char) separator, cells, cells.stream().filter(wanted).toList());
        })
        .max(
            Comparator.comparingInt((Line line) -> line.names.size())
                .thenComparingInt(line -> line.cells.size()))
        .orElseThrow();
  }

  /**
   * The non-empty cells of the row with which these lines begin. A line of invalid CSV counts as
   * one cell.
   */
  private static List<String> cells(List<String> texts, char separator) {
    // A name in quotes may have line breaks.
    boolean open = texts.getFirst().chars().filter(c -> c == '"').count() % 2 == 1;
    String row = open ? String.join("\n", texts) : texts.getFirst();
    List<String> cells = new ArrayList<>();
    try (CsvParser csv = parser(new StringReader(row), separator, true)) {
      if (csv.nextToken() != null) {
        while (csv.nextToken() == JsonToken.VALUE_STRING) {
          cells.add(csv.getText().strip());
        }
      }
    } catch (IOException e) {
      return List.of(texts.getFirst());
    }
    return cells.stream().filter(cell -> !cell.isEmpty()).toList();
  }

  static CsvParser parser(Reader text, char separator, boolean padded) throws IOException {
    CsvParser csv = (padded ? TRIMMING : CSV).createParser(text);
    csv.setSchema(CsvSchema.emptySchema().withColumnSeparator(separator));
    return csv;
  }

  /** Whether one space follows most separators. Several are the indentation of a text. */
  private static boolean isPadded(String text, char separator) {
    String bare = text.replaceAll("\"[^\"]*+\"?", "\"") + "\n\n";
    int majority = 0;
    for (int at = bare.indexOf(separator); at >= 0; at = bare.indexOf(separator, at + 1)) {
      char next = bare.charAt(at + 1);
      if (next != '"' && next != '\n' && next != separator) {
        majority += next == ' ' && bare.charAt(at + 2) != ' ' ? 1 : -1;
      }
    }
    return majority > 0;
  }

  /** What the file has besides its table, in words; empty if {@link Rules#LITERAL} reads it too. */
  public String layout() {
    List<String> parts = new ArrayList<>();
    if (!title.isEmpty()) {
      parts.add(
          Phrases.count(above, "line") + " above the header (" + VisibleText.quoted(title) + ")");
    }
    if (padded) {
      parts.add("the spaces around cells that are not in quotes");
    }
    return String.join(" and ", parts);
  }
}
