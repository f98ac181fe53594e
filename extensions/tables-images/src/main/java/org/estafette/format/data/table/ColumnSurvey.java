package org.estafette.format.data.table;

import static org.estafette.format.chat.VisibleText.quoted;
import static org.estafette.format.data.file.Phrases.count;
import static org.estafette.format.data.table.TableCells.listed;

import java.text.Normalizer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.table.TableColumns.Column;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;

/** Finds out which columns of a table hold numbers, which categories, and which nothing of use. */
final class ColumnSurvey {
  /** The reason for leaving out a column without values, which another site may well fill. */
  static final String EMPTY = "empty";

  private static final int MAX_CATEGORIES = 100;

  /** The limit on categories for the label, and for a column that is declared categorical. */
  private static final int MAX_DECLARED = 1000;

  /** Up to this many different values prove nothing about a column. */
  private static final int FEW = 10;

  private static final Pattern ID = Pattern.compile("(?i:(.*[ _.-])?id|id[ _.-].*)|.*[a-z]I[dD]");

  /** What pandas calls the index of a table. */
  private static final Pattern INDEX = Pattern.compile("|Unnamed: \\d+|__index_level_\\d+__");

  private final CellValues values;
  private final TableCells table;
  private final TableOptions options;

  ColumnSurvey(CellValues values, TableOptions options) {
    this.values = values;
    this.table = values.table();
    this.options = options;
  }

  /**
   * Describes the table.
   *
   * @param training the rows whose numbers count in means and deviations
   */
  TableColumns describe(int label, IntPredicate training, Consumer<Notice> notices)
      throws UnreadableDataException {
    List<String> classes = classes(label);
    cautionIfAlike(label, classes, notices);
    cautionIfSingle(label, classes, notices);
    List<Column> columns = new ArrayList<>();
    List<String> leftOut = new ArrayList<>();
    List<String> reasons = new ArrayList<>();
    for (int c = 0; c < table.names().size(); c++) {
      String name = table.names().get(c);
      if (c == label) {
        continue;
      }
      String reason = whyLeftOut(c);
      if (reason.isEmpty()) {
        columns.add(isNumeric(c) ? numeric(c, training) : categorical(c, notices));
      } else if (!name.isEmpty() || !reason.equals(EMPTY)) {
        reasons.add(quoted(table.nameOf(c)) + " (" + reason + ")");
        if (!name.isEmpty() && !reason.equals(EMPTY)) {
          leftOut.add(name);
        }
      }
    }
    if (!reasons.isEmpty()) {
      notices.accept(Notice.of(Label.LEFT_OUT, String.join(", ", reasons)));
    }
    long rows = IntStream.range(0, table.rows().size()).filter(training).count();
    return new TableColumns(table.names().get(label), classes, rows, columns, leftOut, List.of());
  }

  private List<String> classes(int label) throws UnreadableDataException {
    SortedSet<String> classes = categories(label);
    int rows = table.rows().size();
    if (classes.size() > (isDeclared(label) ? MAX_DECLARED : mostCategories(rows))) {
      throw new UnreadableDataException(
          table.file(),
          Texts.format(
              "the label %s has %s in %s (expected classes, as only they can be predicted): group"
                  + " the values%s",
              quoted(table.nameOf(label)),
              count(classes.size(), "different value"),
              count(rows, "row"),
              classes.size() > MAX_DECLARED ? "" : ", or give the column to --categorical"));
    }
    return List.copyOf(classes);
  }

  /**
   * Warns of classes with a single row, which is more often a total or a typing error than a class.
   */
  private void cautionIfSingle(int label, List<String> classes, Consumer<Notice> notices) {
    Map<String, Integer> rows = new HashMap<>();
    table
        .column(label)
        .forEach(c -> rows.merge(String.valueOf(values.category(c)), 1, Integer::sum));
    List<String> single = classes.stream().filter(c -> rows.getOrDefault(c, 0) == 1).toList();
    if (!single.isEmpty()) {
      notices.accept(
          Notice.caution(
              quoted(table.nameOf(label)) + " has classes with a single row: " + listed(single)));
    }
  }

  private static int mostCategories(long filled) {
    return Math.clamp(filled / 2, FEW, MAX_CATEGORIES);
  }

  /** Why nothing should be learned from a column; empty if something can be. */
  String whyLeftOut(int column) {
    String name = table.names().get(column);
    if (!name.isEmpty() && TableCells.find(options.ignore(), name) >= 0) {
      return "ignored";
    }
    List<String> filled =
        table.column(column).stream().filter(c -> !values.lacksNumber(c)).toList();
    if (filled.isEmpty()) {
      return EMPTY;
    }
    if (INDEX.matcher(name).matches()) {
      return "no name";
    }
    if (isDeclared(column)) {
      return "";
    }
    boolean named = ID.matcher(name).matches();
    if (!named && isNumeric(column)) {
      return isCounter(filled) ? "it numbers the rows" : "";
    }
    int different = categories(column).size();
    if (named && (different > FEW || different == filled.size())) {
      return "an identifier";
    }
    if (different > mostCategories(filled.size())) {
      return count(different, "different text");
    }
    // A few comments would otherwise reach all nodes, as categories. Two of two prove nothing.
    boolean unique = filled.stream().distinct().count() == filled.size();
    return unique && (filled.size() > 2 || table.rows().size() > FEW) ? "no text occurs twice" : "";
  }

  /** Whether the cells are many different whole numbers with hardly a gap between them. */
  private static boolean isCounter(List<String> cells) {
    if (cells.size() <= 2 * FEW
        || !cells.stream().allMatch(c -> DecimalMark.POINT.parse(c) % 1 == 0)) {
      return false;
    }
    double[] numbers = cells.stream().mapToDouble(DecimalMark.POINT::parse).toArray();
    DoubleSummaryStatistics all = Arrays.stream(numbers).summaryStatistics();
    return all.getMax() - all.getMin() < 2.0 * numbers.length
        && Arrays.stream(numbers).distinct().count() == numbers.length;
  }

  private boolean isDeclared(int column) {
    return TableCells.find(options.categorical(), table.names().get(column)) >= 0;
  }

  /** A few words among many numbers are mistakes, which must not turn them into categories. */
  private boolean isNumeric(int column) {
    if (isDeclared(column)) {
      return false;
    }
    List<String> cells = table.column(column);
    if (cells.stream().allMatch(cell -> DecimalMark.isNumber(cell) || values.lacksNumber(cell))) {
      return true;
    }
    Map<Boolean, Long> different =
        cells.stream()
            .distinct()
            .filter(cell -> !values.lacksNumber(cell))
            .collect(Collectors.partitioningBy(DecimalMark::isNumber, Collectors.counting()));
    long numbers = different.getOrDefault(true, 0L);
    return numbers > FEW && numbers > different.getOrDefault(false, 0L);
  }

  private Column numeric(int column, IntPredicate training) throws UnreadableDataException {
    double[] all = values.numbers(column);
    double[] known =
        IntStream.range(0, all.length)
            .filter(training)
            .mapToDouble(row -> all[row])
            .filter(x -> !Double.isNaN(x))
            .toArray();
    double mean = Arrays.stream(known).average().orElse(0);
    double variance = Arrays.stream(known).map(x -> (x - mean) * (x - mean)).average().orElse(0);
    // Rounding gives a constant column a tiny deviation, by which nothing must be divided.
    double deviation = Math.sqrt(variance) > 1e-12 * Math.abs(mean) ? Math.sqrt(variance) : 0;
    return new Column(table.names().get(column), known.length, mean, deviation, null);
  }

  private Column categorical(int column, Consumer<Notice> notices) throws UnreadableDataException {
    List<String> categories = List.copyOf(categories(column));
    if (categories.size() > MAX_DECLARED) {
      throw new UnreadableDataException(
          table.file(),
          quoted(table.nameOf(column))
              + " has "
              + count(categories.size(), "different value")
              + " (expected at most "
              + MAX_DECLARED
              + " categories): group them, or give the column to --ignore");
    }
    cautionIfAlike(column, categories, notices);
    long filled = table.column(column).stream().filter(cell -> !values.isEmpty(cell)).count();
    return new Column(table.names().get(column), filled, null, null, categories);
  }

  private SortedSet<String> categories(int column) {
    return table.column(column).stream()
        .distinct()
        .map(values::category)
        .filter(Objects::nonNull)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /**
   * Warns of categories that differ only in spelling. They stay apart, since the genotypes Aa and
   * aa are not the same.
   */
  private void cautionIfAlike(int column, List<String> categories, Consumer<Notice> notices) {
    Map<String, String> seen = new HashMap<>();
    for (String category : categories) {
      String other =
          seen.put(
              TableCells.key(Normalizer.normalize(category, Normalizer.Form.NFKC))
                  .replaceFirst("\\.$", ""),
              category);
      if (other != null) {
        notices.accept(
            Notice.caution(
                Texts.format(
                    "%s has %s, which count as different values",
                    quoted(table.nameOf(column)), listed(List.of(other, category)))));
        return;
      }
    }
  }
}
