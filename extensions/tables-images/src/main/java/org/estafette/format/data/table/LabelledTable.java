package org.estafette.format.data.table;

import static org.estafette.format.chat.VisibleText.quoted;
import static org.estafette.format.data.file.Phrases.count;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.estafette.algorithm.data.RowTable;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.table.TableCells.Row;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;

/** The rows of a file that have a label. */
final class LabelledTable {
  /**
   * The split does not depend on the run's seed, since a resumed run may change the seed and must
   * hold out the same rows.
   */
  private static final long SPLIT_KEY = CounterRandom.key("validation rows of a table");

  private final CellValues values;
  private final TableOptions options;
  private final int label;
  private final Consumer<Notice> notices;

  public LabelledTable(Path path, TableOptions options, Consumer<Notice> notices)
      throws UnreadableDataException {
    TableCells all =
        new TableReader(path, List.of(options.label()), null, notices).read(options.encoding());
    this.options = options;
    this.notices = notices;
    this.label = TableCells.find(all.names(), options.label());
    if (label < 0) {
      throw new UnreadableDataException(
          all.file(),
          "several columns are named like "
              + quoted(options.label())
              + "; spell the label exactly");
    }
    CellValues cells = new CellValues(all, options);
    List<Row> with = new ArrayList<>();
    List<Row> without = new ArrayList<>();
    all.rows().forEach(row -> (cells.isEmpty(row.get(label)) ? without : with).add(row));
    if (with.isEmpty()) {
      throw new UnreadableDataException(
          all.file(), quoted(options.label()) + " is empty in all rows (expected their labels)");
    }
    if (!without.isEmpty()) {
      notices.accept(
          Notice.of(
              Label.LEFT_OUT,
              Texts.format(
                  "%s of %s without a label, from %s on",
                  count(without.size(), "row"),
                  all.shortName(),
                  all.position(without.getFirst()))));
    }
    this.values = new CellValues(all.with(with), options);
  }

  int rows() {
    return values.table().rows().size();
  }

  public List<String> names() {
    return values.table().names();
  }

  /** Chooses validation rows, so that each class gives its share; at least one row. */
  public BitSet heldOut(double share) {
    Map<String, List<Integer>> classes = new TreeMap<>();
    List<String> labels = values.table().column(label);
    for (int row = 0; row < labels.size(); row++) {
      String name = String.valueOf(values.category(labels.get(row)));
      classes.computeIfAbsent(name, _ -> new ArrayList<>()).add(row);
    }
    BitSet heldOut = new BitSet();
    long wanted = Math.max(1, Math.round(share * rows()));
    long seen = 0;
    for (List<Integer> rows : classes.values()) {
      rows.sort(Comparator.comparingLong(row -> CounterRandom.bits(SPLIT_KEY, row)));
      for (int row : rows) {
        heldOut.set(row, (seen + 1) * wanted / rows() > seen * wanted / rows());
        seen++;
      }
    }
    return heldOut;
  }

  public TableColumns describe(IntPredicate training) throws UnreadableDataException {
    return new ColumnSurvey(values, options).describe(label, training, notices);
  }

  public RowTable encode(TableColumns run, boolean training) throws UnreadableDataException {
    RowEncoder encoder = new RowEncoder(run, values, options, training, notices);
    float[] features = encoder.features();
    int[] labels = encoder.labels(label);
    return new RowTable(features.length / labels.length, features, labels, labels);
  }
}
