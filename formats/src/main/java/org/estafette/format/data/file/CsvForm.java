package org.estafette.format.data.file;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.estafette.format.chat.FieldNames;

/**
 * How a CSV file of texts is laid out, as its beginning shows.
 *
 * <p>Unquoted spaces count as padding if they follow the header's separators or, except with {@code
 * --chat-template none}, most separators of the first lines.
 *
 * @param above the number of lines before the header
 * @param title the first of those lines that has a title or a comment; empty if none has
 * @param padded whether spaces around a cell are only layout
 */
public record CsvForm(int above, String title, char separator, boolean padded) {
  /** How much of a file may be taken for layout. */
  public enum Rules {
    /** Nothing, as before data.rules 5. */
    LITERAL,
    /** Titles, and spaces if the header has them too. Texts that are joined need their spaces. */
    BY_HEADER,
    /** Also a space that follows most separators. */
    BY_ROWS
  }

  private static final String SEPARATORS = ",\t;|";

  /** The header is looked for in this many lines. */
  private static final int TOP = 200;

  /** A first line with which Excel is told the separator. */
  private static final Pattern HINT = Pattern.compile("\"?sep=.\"?");

  private static final Pattern COMMENT = Pattern.compile("\\s*\"?(#|//)(?!\"?[,\t;|])");

  /** Every reader must find the same header, whichever columns it wants. */
  private static final Set<String> USUAL_NAMES =
      Stream.concat(new FieldNames("", false).wanted().stream(), Stream.of("id", "text", "answer"))
          .collect(Collectors.toUnmodifiableSet());

  /**
   * A line that may be the header.
   *
   * @param filled the number of its cells that are not empty
   * @param names how many of those are names that columns are expected to have
   */
  private record Line(int index, String text, char separator, int filled, long names) {
    boolean isComment() {
      return COMMENT.matcher(text).lookingAt();
    }

    /** A row of data may hold a word such as "text" too, but is no wider than its header. */
    boolean mayStandAbove(Line header) {
      boolean unnamedIndex = text.charAt(0) == separator;
      return isComment()
          || filled + (unnamedIndex ? 1 : 0) < Math.max(2, header.filled)
          || (header.names > 1 && (names == 0 || header.names == header.filled));
    }
  }

  /**
   * @param head the beginning of the file
   * @param usual the separator of a file with one column
   */
  static CsvForm of(String head, char usual, Set<String> wanted, Rules rules) {
    List<String> texts = head.lines().limit(TOP).toList();
    List<Line> lines =
        IntStream.range(0, texts.size())
            .mapToObj(i -> line(i, texts.get(i), usual, wanted))
            .filter(line -> line.filled > 0)
            .dropWhile(line -> HINT.matcher(line.text).matches())
            .toList();
    if (lines.isEmpty()) {
      return new CsvForm(0, "", usual, false);
    }
    Line first = lines.getFirst();
    if (rules == Rules.LITERAL) {
      return new CsvForm(first.index, "", first.separator, false);
    }
    Line header = header(lines);
    String rows = String.join("\n", texts.subList(header.index + 1, texts.size()));
    boolean padded =
        header.filled > 1
            && (isPadded(header.text.replaceAll(" +", " "), header.separator)
                || (rules == Rules.BY_ROWS && isPadded(rows, header.separator)));
    return new CsvForm(
        header.index, header.equals(first) ? "" : first.text, header.separator, padded);
  }

  private static Line line(int index, String text, char usual, Set<String> wanted) {
    List<String> used = Arrays.stream(SEPARATORS.split("")).filter(text::contains).toList();
    // The separator that gives a wanted column; else the first that occurs.
    String separator =
        used.stream()
            .filter(one -> cells(text, one).stream().anyMatch(wanted::contains))
            .findFirst()
            .orElse(used.isEmpty() ? String.valueOf(usual) : used.getFirst());
    List<String> cells = cells(text, separator);
    long names =
        cells.stream()
            .filter(c -> wanted.contains(c) || USUAL_NAMES.contains(c.toLowerCase(Locale.ROOT)))
            .distinct()
            .count();
    return new Line(index, text, separator.charAt(0), cells.size(), names);
  }

  private static List<String> cells(String line, String separator) {
    return Arrays.stream(line.split(Pattern.quote(separator)))
        .map(cell -> cell.replace("\"", "").strip())
        .filter(cell -> !cell.isEmpty())
        .toList();
  }

  private static Line header(List<Line> lines) {
    Comparator<Line> likelihood =
        Comparator.comparing((Line line) -> line.names > 0 && !line.isComment())
            .thenComparingLong(Line::names)
            .thenComparing(line -> line.names == 0 && line.filled > 1 && !line.isComment());
    Line best = lines.getFirst();
    boolean inCell = false;
    for (int i = 0; i < lines.size(); i++) {
      Line line = lines.get(i);
      boolean settled = best.names > 0 && !best.isComment();
      // Below a header, a quoted text may hold anything, even another table.
      boolean data = settled && (inCell || best.names > 1 || line.text.contains("\""));
      if (!data
          && likelihood.compare(line, best) > 0
          && lines.subList(0, i).stream().allMatch(above -> above.mayStandAbove(line))) {
        best = line;
      }
      inCell ^= line.text.chars().filter(c -> c == '"').count() % 2 == 1;
    }
    return best;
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
  String layout() {
    List<String> parts = new ArrayList<>();
    if (!title.isEmpty()) {
      parts.add(Phrases.count(above, "line") + " above the header (" + Phrases.quoted(title) + ")");
    }
    if (padded) {
      parts.add("the spaces around cells that are not in quotes");
    }
    return String.join(" and ", parts);
  }
}
