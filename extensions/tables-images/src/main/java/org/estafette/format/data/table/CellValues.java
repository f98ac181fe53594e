package org.estafette.format.data.table;

import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.estafette.format.chat.VisibleText;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.table.TableCells.Row;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/** What the cells of a table mean: nothing, a number or a category. */
final class CellValues {
  private static final Set<String> EMPTY =
      Set.of(
          "", "na", "n/a", "n.a.", "nan", "null", "<na>", "\\n", "?", "#n/a", "#nv", "#div/0!",
          "#value!", "#num!", "#ref!", "#name?", "#null!");

  /**
   * These words mean no number. Among categories they may be a category: a smoker of "none", or a
   * test that was "-".
   */
  private static final Set<String> NO_NUMBER =
      Set.of("-", "--", "–", "—", ".", "none", "nil", "missing", "unknown");

  /** Matches a whole number as pandas writes it once its column has an empty cell, such as 3.0. */
  private static final Pattern WHOLE = Pattern.compile("(-?\\d+)[.,]00?");

  private static final Pattern FRACTION = Pattern.compile("-?\\d+,\\d\\d?");

  private final TableCells table;
  private final TableOptions options;
  private final Set<String> empty = new HashSet<>(EMPTY);
  private final Map<Integer, Map<DecimalMark, Row>> evidence = new HashMap<>();

  CellValues(TableCells table, TableOptions options) {
    this.table = table;
    this.options = options;
    options.missing().forEach(word -> empty.add(word.toLowerCase(Locale.ROOT)));
  }

  TableCells table() {
    return table;
  }

  boolean isEmpty(String cell) {
    return empty.contains(cell.toLowerCase(Locale.ROOT))
        || (empty.size() > EMPTY.size() && empty.contains(spelling(cell)));
  }

  /** Whether a cell counts as empty in a column of numbers. */
  boolean lacksNumber(String cell) {
    return isEmpty(cell) || NO_NUMBER.contains(cell.toLowerCase(Locale.ROOT));
  }

  /** The category in a cell; null if it is empty. */
  @Nullable String category(String cell) {
    return isEmpty(cell) ? null : spelling(cell);
  }

  /** One spelling for the values that programs write differently. */
  private static String spelling(String cell) {
    if (cell.equalsIgnoreCase("true") || cell.equalsIgnoreCase("false")) {
      return cell.toLowerCase(Locale.ROOT);
    }
    if (!hasMark(cell)) {
      return cell;
    }
    Matcher whole = WHOLE.matcher(cell);
    return whole.matches()
        ? whole.group(1)
        : FRACTION.matcher(cell).matches() ? cell.replace(',', '.') : cell;
  }

  /**
   * The numbers of a column, with NaN for empty cells.
   *
   * @throws UnreadableDataException if a cell holds something else, or can be read in two ways
   */
  double[] numbers(int column) throws UnreadableDataException {
    DecimalMark mark = mark(column);
    double[] numbers = new double[table.rows().size()];
    for (int i = 0; i < numbers.length; i++) {
      Row row = table.rows().get(i);
      boolean lacking = lacksNumber(row.get(column));
      numbers[i] = lacking ? Double.NaN : mark.parse(row.get(column));
      if (!lacking && Double.isNaN(numbers[i])) {
        throw table.refusal(
            row,
            column,
            " (expected a number, or an empty cell): correct it, or list it in data.table.missing"
                + (options.schema().isEmpty()
                    ? ", or give the column to --categorical or --ignore"
                    : ""));
      }
    }
    return numbers;
  }

  /**
   * The decimal mark of a column. Its own numbers decide first, then the option, the file's format,
   * and the other columns' numbers.
   */
  private DecimalMark mark(int column) throws UnreadableDataException {
    Map<DecimalMark, Row> own = evidence(column);
    Row point = own.get(DecimalMark.POINT);
    Row comma = own.get(DecimalMark.COMMA);
    if (point != null && comma != null) {
      throw table.refusal(
          comma,
          column,
          Texts.format(
              ", but %s has %s (expected either decimal commas or decimal points)",
              table.position(point), VisibleText.quoted(point.get(column))));
    }
    if (!own.isEmpty()) {
      return point != null ? DecimalMark.POINT : DecimalMark.COMMA;
    }
    List<Row> ambiguous =
        table.rows().stream().filter(row -> isAmbiguous(row.get(column))).toList();
    // Where commas separate the cells, 1.234 is what it seems to be.
    boolean plain =
        (table.separator() == ',' || table.separator() == TableCells.TYPED)
            && ambiguous.stream().noneMatch(row -> row.get(column).contains(","));
    if (ambiguous.isEmpty()) {
      return DecimalMark.POINT;
    }
    if (options.decimal() != null && table.separator() != TableCells.TYPED) {
      return options.decimal();
    }
    if (plain) {
      return DecimalMark.POINT;
    }
    Set<DecimalMark> others = EnumSet.noneOf(DecimalMark.class);
    for (int other = 0; other < table.names().size(); other++) {
      others.addAll(evidence(other).keySet());
    }
    if (others.size() == 1) {
      return others.iterator().next();
    }
    throw table.refusal(
        ambiguous.getFirst(),
        column,
        ", and no other number tells whether that mark separates thousands or decimals: add --set"
            + " data.table.decimal=point or --set data.table.decimal=comma");
  }

  private static boolean isAmbiguous(String cell) {
    return hasMark(cell)
        && Math.abs(DecimalMark.POINT.parse(cell) - DecimalMark.COMMA.parse(cell)) > 0;
  }

  private static boolean hasMark(String cell) {
    return cell.indexOf('.') >= 0 || cell.indexOf(',') >= 0;
  }

  /** For each mark, the first row whose cell is a number only with that mark. */
  private Map<DecimalMark, Row> evidence(int column) {
    return evidence.computeIfAbsent(
        column,
        _ -> {
          Map<DecimalMark, Row> found = new HashMap<>();
          for (Row row : table.rows()) {
            String cell = row.get(column);
            if (hasMark(cell) && !lacksNumber(cell)) {
              boolean point = !Double.isNaN(DecimalMark.POINT.parse(cell));
              if (point == Double.isNaN(DecimalMark.COMMA.parse(cell))) {
                found.putIfAbsent(point ? DecimalMark.POINT : DecimalMark.COMMA, row);
              }
            }
          }
          return found;
        });
  }

  /** The mark with which a spreadsheet that saved this file would read numbers. */
  DecimalMark usualMark() {
    if (table.separator() == TableCells.TYPED
        || (table.separator() == ','
            && IntStream.range(0, table.names().size())
                .anyMatch(c -> evidence(c).containsKey(DecimalMark.POINT)))) {
      return DecimalMark.POINT;
    }
    for (int column = 0; column < table.names().size(); column++) {
      if (evidence(column).size() == 1) {
        return evidence(column).keySet().iterator().next();
      }
    }
    return options.decimal() != null
        ? options.decimal()
        : table.separator() == ';' ? DecimalMark.COMMA : DecimalMark.POINT;
  }
}
