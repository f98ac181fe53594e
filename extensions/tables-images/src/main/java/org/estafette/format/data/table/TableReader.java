package org.estafette.format.data.table;

import static org.estafette.format.chat.VisibleText.quoted;
import static org.estafette.format.data.file.Phrases.count;
import static org.estafette.format.data.table.TableCells.listed;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.format.GitLfs;
import org.estafette.format.data.file.CsvForm;
import org.estafette.format.data.file.CsvRecords;
import org.estafette.format.data.file.DataFile;
import org.estafette.format.data.file.JsonRecords;
import org.estafette.format.data.file.ParquetRecords;
import org.estafette.format.data.file.PythonRows;
import org.estafette.format.data.file.Records;
import org.estafette.format.data.file.TextDecoder;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.table.TableCells.Row;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * Finds the table in a file. It holds all rows, and so can tell them from the totals and notes with
 * which spreadsheets surround them.
 *
 * <p>{@link CsvForm} finds the header and the separator. Blank rows are passed over. Titles above
 * the header, and totals and notes below the last row, are left out and named, and so is a last row
 * that holds the sums of its columns.
 */
final class TableReader {
  private static final int MAX_BYTES = 1 << 27;

  /** Totals and notes are looked for in that many rows at the end. */
  private static final int BOTTOM = 30;

  private static final Pattern TOTAL =
      Pattern.compile(
          "(?iu)((grand|sub)["
              + " -]?)?(totals?|totale|totaal|sum|summe|suma|somme|gesamt(summe|ergebnis)?|zwischensumme|average|mean|mittelwert|moyenne|итого|合计|合計)("
              + " .*|:)?");

  private final Path path;
  private final String file;
  private final Collection<String> wanted;
  private final Set<String> wantedKeys;
  private final Consumer<Notice> notices;
  private final @Nullable Predicate<String> numeric;

  /**
   * @param wanted names by which the header is recognised
   * @param numeric tells the columns of numbers by name. If it is given, a total or a note is left
   *     out only if it cannot be data, because it begins with a text in such a column.
   */
  TableReader(
      Path path,
      Collection<String> wanted,
      @Nullable Predicate<String> numeric,
      Consumer<Notice> notices) {
    this.numeric = numeric;
    this.path = path;
    this.file = path.toString();
    this.wanted = wanted;
    this.wantedKeys = wanted.stream().map(TableCells::key).collect(Collectors.toSet());
    this.notices = notices;
  }

  /**
   * @param encoding of a file without a byte-order mark
   * @throws UnreadableDataException if it is no table, or has none of the wanted columns
   */
  TableCells read(Charset encoding) throws UnreadableDataException {
    if (Files.isDirectory(path)) {
      throw refusal("it is a folder (expected one table: a CSV, TSV or Parquet file)");
    }
    try {
      byte[] bytes;
      try (InputStream in = DataFile.unpacked(() -> Files.newInputStream(path), true)) {
        bytes = in.readNBytes(MAX_BYTES + 1);
      }
      if (bytes.length > MAX_BYTES) {
        throw refusal("it has more than 128 MiB (expected a table that fits in memory)");
      }
      String head = new String(bytes, 0, Math.min(512, bytes.length), StandardCharsets.ISO_8859_1);
      TableCells table =
          head.startsWith("PAR1")
              ? parquet()
              : PythonRows.areIn(file) ? pythonRows(bytes) : delimited(bytes, head, encoding);
      if (table.rows().isEmpty()) {
        throw refusal("it has no rows below its header");
      }
      return table;
    } catch (IOException e) {
      throw UnreadableDataException.wrap(file, 0, e);
    }
  }

  private TableCells parquet() throws IOException {
    try (Records records = ParquetRecords.openAll(path)) {
      List<String> names = checked(records.fields().stream().map(TableCells::tidy).toList());
      List<Row> rows = new ArrayList<>();
      while (records.next()) {
        List<String> cells = new ArrayList<>(names.size());
        for (String field : records.fields()) {
          cells.add(spelled(records.value(field)));
        }
        rows.add(new Row(rows.size() + 1, cells));
        checkSize((long) rows.size() * names.size());
      }
      return new TableCells(file, names, rows, TableCells.TYPED);
    }
  }

  private TableCells pythonRows(byte[] bytes) throws IOException {
    Set<String> fields = new LinkedHashSet<>();
    List<Map<String, String>> read = new ArrayList<>();
    try (JsonRecords records =
        new JsonRecords(file, new ByteArrayInputStream(bytes), StandardCharsets.UTF_8, Set.of())) {
      records.keepAllFields();
      while (records.next()) {
        Map<String, String> cells = new HashMap<>();
        records
            .fields()
            .forEach(name -> cells.put(name, spelled(PythonRows.untagged(records.value(name)))));
        fields.addAll(records.fields());
        read.add(cells);
        checkSize((long) read.size() * fields.size());
      }
    }
    List<Row> rows = new ArrayList<>();
    for (Map<String, String> cells : read) {
      rows.add(
          new Row(
              rows.size() + 1, fields.stream().map(name -> cells.getOrDefault(name, "")).toList()));
    }
    return new TableCells(
        file, checked(fields.stream().map(TableCells::tidy).toList()), rows, TableCells.TYPED);
  }

  private static String spelled(@Nullable Object value) {
    return switch (value) {
      case null -> "";
      case BigDecimal number -> number.toPlainString();
      case Map<?, ?> map when map.isEmpty() -> "";
      default -> TableCells.tidy(value.toString());
    };
  }

  private void checkIsText(byte[] bytes, String head, Charset encoding) throws IOException {
    if (head.startsWith("PK\3\4") || head.startsWith("\u00D0\u00CF\u0011\u00E0")) {
      throw refusal(
          DataFile.extension(file).equals("zip")
              ? "it is a zip (expected a CSV, TSV or Parquet file): unpack it first"
              : "it is a workbook of Excel or another spreadsheet (expected CSV, TSV or Parquet):"
                  + " save its sheet as CSV");
    }
    if (bytes.length < GitLfs.MAX_BYTES && GitLfs.isPointer(bytes)) {
      throw refusal("it is a Git LFS pointer, not the data: run git lfs pull in its repository");
    }
    if (DataFile.named(file) == DataFile.JSON_RECORDS) {
      throw refusal("it is neither CSV, TSV nor Parquet: save the table in one of these formats");
    }
    int binaryAt = TextDecoder.binaryAt(bytes, encoding);
    if (binaryAt >= 0) {
      throw UnreadableDataException.notText(file, binaryAt);
    }
  }

  private TableCells delimited(byte[] bytes, String head, Charset encoding) throws IOException {
    checkIsText(bytes, head, encoding);
    try (CsvRecords csv =
        new CsvRecords(
            file,
            new ByteArrayInputStream(bytes),
            encoding,
            name -> wantedKeys.contains(TableCells.key(name)),
            CsvForm.Rules.TABLE)) {
      return delimited(csv);
    }
  }

  private TableCells delimited(CsvRecords csv) throws IOException {
    if (csv.fields().isEmpty()) {
      throw refusal("it is empty (expected a header and rows)");
    }
    List<String> names = checked(csv.fields().stream().map(TableCells::tidy).toList());
    CsvForm form = csv.form();
    if (!form.title().isEmpty()) {
      note("is read without " + form.layout());
    }
    List<Row> rows = new ArrayList<>();
    List<Row> shorter = new ArrayList<>();
    long size = 0;
    while (csv.nextRow()) {
      List<String> cells = new ArrayList<>(csv.cells());
      cells.replaceAll(TableCells::tidy);
      // Files that were concatenated repeat their header.
      if (cells.stream().allMatch(String::isEmpty) || cells.equals(names)) {
        continue;
      }
      Row row = new Row(csv.line(), cells);
      if (cells.stream().skip(names.size()).anyMatch(cell -> !cell.isEmpty())) {
        throw refusal(
            Texts.format(
                "line %s has %s cells (expected %s, as in the header in line %s): put a cell that"
                    + " contains %s in double quotes",
                row.number(),
                cells.size(),
                names.size(),
                form.above() + 1,
                quoted(String.valueOf(form.separator()))));
      }
      if (cells.size() < names.size()) {
        shorter.add(row);
        cells.addAll(Collections.nCopies(names.size() - cells.size(), ""));
      }
      rows.add(row);
      size += cells.size();
      checkSize(size);
    }
    dropSummaries(rows, names);
    shorter.removeIf(row -> rows.isEmpty() || row.number() > rows.getLast().number());
    if (!shorter.isEmpty()) {
      note(
          Texts.format(
              "has %s with fewer cells than the header, the first in line %s; their last columns"
                  + " count as empty",
              count(shorter.size(), "row"), shorter.getFirst().number()));
    }
    return new TableCells(file, names, rows, form.separator());
  }

  /** Takes totals and notes off the end. */
  private void dropSummaries(List<Row> rows, List<String> names) {
    int end = rows.size();
    while (end > 1 && rows.size() - end < BOTTOM && isSummary(rows.subList(0, end))) {
      Row last = rows.get(end - 1);
      String first = last.get(firstFilled(last));
      if (numeric != null
          && (DecimalMark.isNumber(first) || !numeric.test(names.get(firstFilled(last))))) {
        note(
            Texts.format(
                "may have a total or a note in line %s, which is kept: %s",
                last.number(), quoted(first)));
        break;
      }
      end--;
    }
    List<Row> summaries = rows.subList(end, rows.size());
    for (Row row : summaries) {
      String first = row.get(firstFilled(row));
      note(
          Texts.format(
              "has a total or a note in line %s, which is left out: %s",
              row.number(), quoted(first)));
    }
    summaries.clear();
  }

  /** Whether the last of the rows is one. A row of data may begin with "average" as well. */
  private static boolean isSummary(List<Row> rows) {
    Row last = rows.getLast();
    int column = firstFilled(last);
    String first = last.get(column);
    boolean sentence =
        column == 0
            && first.contains(" ")
            && last.cells().size() > 2
            && last.cells().stream().skip(1).allMatch(String::isEmpty);
    boolean unique = rows.stream().filter(row -> row.get(column).equals(first)).count() == 1;
    int from = unique && !DecimalMark.isNumber(first) ? column + 1 : column;
    return (unique && (sentence || TOTAL.matcher(first).matches()))
        || Stream.of(DecimalMark.values()).anyMatch(mark -> endsInSums(rows, from, mark));
  }

  /** Whether the filled cells of the last row, from a column on, are the sums of those above. */
  private static boolean endsInSums(List<Row> rows, int from, DecimalMark mark) {
    Row last = rows.getLast();
    boolean beyondChance = false;
    for (int column = from; column < last.cells().size(); column++) {
      if (last.get(column).isEmpty()) {
        continue;
      }
      double total = mark.parse(last.get(column));
      if (Double.isNaN(total)) {
        return false;
      }
      double sum = 0;
      double size = 0;
      double largest = 0;
      int terms = 0;
      for (Row row : rows.subList(0, rows.size() - 1)) {
        double term = mark.parse(row.get(column));
        if (!Double.isNaN(term) && term != 0) {
          sum += term;
          size += Math.abs(term);
          largest = Math.max(largest, Math.abs(term));
          terms++;
        }
      }
      // A spreadsheet adds the exact numbers, but saves them rounded.
      if (Math.abs(total - sum) > 1e-3 * size) {
        return false;
      }
      beyondChance |= terms > 2 && Math.abs(total) > largest;
    }
    return beyondChance;
  }

  private static int firstFilled(Row row) {
    return (int) row.cells().stream().takeWhile(String::isEmpty).count();
  }

  private List<String> checked(List<String> names) throws UnreadableDataException {
    if (names.stream().map(TableCells::key).noneMatch(wantedKeys::contains)) {
      throw refusal(
          "there is no column "
              + (wanted.size() == 1 ? "" : "of ")
              + listed(wanted)
              + " (expected it in a header, but found "
              + listed(names)
              + ")");
    }
    Set<String> seen = new HashSet<>();
    for (String name : names) {
      if (!name.isEmpty() && !seen.add(name)) {
        throw refusal("several columns are named " + quoted(name) + "; rename the others");
      }
    }
    return names;
  }

  private void checkSize(long cells) throws UnreadableDataException {
    if (cells > TableCells.MAX_CELLS) {
      throw refusal(
          "it has more than "
              + count(TableCells.MAX_CELLS, "cell")
              + " (expected a table that fits in memory): use fewer rows or columns");
    }
  }

  private void note(String text) {
    notices.accept(Notice.note(path.getFileName() + " " + text));
  }

  private UnreadableDataException refusal(String reason) {
    return new UnreadableDataException(file, reason);
  }
}
