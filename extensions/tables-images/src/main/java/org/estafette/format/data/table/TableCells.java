package org.estafette.format.data.table;

import java.nio.file.Path;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.estafette.format.chat.VisibleText;
import org.estafette.format.data.file.UnreadableDataException;

/**
 * The cells of a table as text, without what surrounds them in its file.
 *
 * @param file for messages
 * @param names of the columns; empty where the header has none
 * @param separator of the cells; {@link #TYPED} if the file is no text
 */
record TableCells(String file, List<String> names, List<Row> rows, char separator) {
  /** The separator of Parquet, in which a number has only one spelling. */
  static final char TYPED = 0;

  /** All cells are held in memory as text. */
  static final int MAX_CELLS = 10_000_000;

  private static final int MAX_LISTED = 12;
  private static final Pattern SPACES = Pattern.compile("[\\h\\v\u200B\uFEFF]+");
  private static final Pattern JOINERS = Pattern.compile("[ _-]+");

  /**
   * @param number its line, or its place in a Parquet file
   * @param cells one for each name
   */
  record Row(int number, List<String> cells) {
    String get(int column) {
      return cells.get(column);
    }
  }

  /** A cell without the differences that nobody sees: blanks, and how accents are stored. */
  static String tidy(String cell) {
    for (int i = 0; i < cell.length(); i++) {
      if (cell.charAt(i) <= ' ' || cell.charAt(i) > '~') {
        return Normalizer.normalize(SPACES.matcher(cell).replaceAll(" "), Normalizer.Form.NFC)
            .strip();
      }
    }
    return cell;
  }

  /** What the spellings of one name have in common, such as "Heart Rate" and "heart_rate". */
  public static String key(String name) {
    return JOINERS.matcher(tidy(name).toLowerCase(Locale.ROOT)).replaceAll("_");
  }

  /** The place of a name among others, or of its only other spelling; −1 if there is none. */
  public static int find(List<String> names, String name) {
    int exact = names.indexOf(name);
    if (exact >= 0) {
      return exact;
    }
    String key = key(name);
    int[] alike =
        IntStream.range(0, names.size()).filter(i -> key(names.get(i)).equals(key)).toArray();
    return alike.length == 1 ? alike[0] : -1;
  }

  List<String> column(int column) {
    List<String> cells = new ArrayList<>(rows.size());
    rows.forEach(row -> cells.add(row.get(column)));
    return cells;
  }

  TableCells with(List<Row> some) {
    return new TableCells(file, names, some, separator);
  }

  String nameOf(int column) {
    return names.get(column).isEmpty() ? "column " + (column + 1) : names.get(column);
  }

  /** The file's name without its folder, safe to print. */
  String shortName() {
    return VisibleText.of(String.valueOf(Path.of(file).getFileName()));
  }

  /** Such as "line 7". */
  String position(Row row) {
    return (separator == TYPED ? "row " : "line ") + row.number();
  }

  UnreadableDataException refusal(Row row, int column, String reason) {
    return new UnreadableDataException(
        file,
        position(row)
            + " has "
            + VisibleText.quoted(row.get(column))
            + " in "
            + VisibleText.quoted(nameOf(column))
            + reason);
  }

  /** The first of several such texts. */
  public static String listed(Collection<String> texts) {
    return texts.stream()
            .limit(MAX_LISTED)
            .map(VisibleText::quoted)
            .collect(Collectors.joining(", "))
        + (texts.size() > MAX_LISTED ? " and " + (texts.size() - MAX_LISTED) + " more" : "");
  }
}
