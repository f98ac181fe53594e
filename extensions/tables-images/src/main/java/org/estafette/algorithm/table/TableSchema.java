package org.estafette.algorithm.table;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.Batch;
import org.estafette.notice.Require;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * The columns of a run's tables, over all sites, and how they lie in a row of {@link Batch.Rows}.
 *
 * <p>The columns follow each other in their order. A numeric column takes one feature, which is
 * standardised, and a categorical one takes a feature for each category, one-hot. All features of
 * an empty cell are NaN, and so are those of a column that a site does not have.
 */
public final class TableSchema {
  /**
   * A column from which the label is predicted.
   *
   * @param categories none if it is numeric
   * @param mean subtracted from a number
   * @param deviation by which the difference is divided
   */
  public record Column(String name, List<String> categories, double mean, double deviation) {
    /**
     * @throws IllegalArgumentException if a category is repeated, or the scale is not finite
     */
    public Column {
      categories = List.copyOf(categories);
      checkDistinct("category of " + name, categories);
      if (!Double.isFinite(mean) || !Double.isFinite(deviation) || deviation <= 0) {
        throw new IllegalArgumentException(
            Texts.format(
                "column %s has mean=%s, deviation=%s (expected finite numbers, and a deviation"
                    + " above 0)",
                name, mean, deviation));
      }
    }

    public static Column numeric(String name, double mean, double deviation) {
      return new Column(name, List.of(), mean, deviation);
    }

    public static Column categorical(String name, List<String> categories) {
      return new Column(name, categories, 0, 1);
    }

    public boolean isNumeric() {
      return categories.isEmpty();
    }

    /** The features that this column takes in a row. */
    public int width() {
      return Math.max(1, categories.size());
    }
  }

  /**
   * Columns that are measured together, such as the values of one blood test.
   *
   * @param columns their numbers in {@link TableSchema#columns}, which need not be consecutive
   */
  public record Modality(String name, List<Integer> columns) {
    public Modality {
      columns = List.copyOf(columns);
    }
  }

  private final List<Column> columns;
  private final List<Modality> modalities;
  private final String label;
  private final List<String> classes;
  private final int[] offsets;

  /**
   * @param groups each column that is in none of them becomes a modality of its own
   * @param label the name of the column that is predicted
   * @param classes its values, which {@link Batch.Rows#labels} counts from 0
   * @throws IllegalArgumentException if there is no column, there are fewer than two classes, a
   *     name is repeated, or a column is in two groups
   */
  public TableSchema(
      List<Column> columns, List<Modality> groups, String label, List<String> classes) {
    Require.argument(
        !columns.isEmpty() && classes.size() >= 2,
        "columns=%s, classes=%s (expected at least one column and two classes)",
        columns.size(),
        classes.size());
    this.columns = List.copyOf(columns);
    this.label = label;
    this.classes = List.copyOf(classes);
    checkDistinct("column", columns.stream().map(Column::name).toList());
    checkDistinct("class", classes);
    offsets = new int[columns.size() + 1];
    for (int c = 0; c < columns.size(); c++) {
      offsets[c + 1] = Math.addExact(offsets[c], columns.get(c).width());
    }
    modalities = completed(groups);
    checkDistinct("modality", modalities.stream().map(Modality::name).toList());
  }

  /** Standardised numeric columns x0, x1, … and classes 0, 1, …, for synthetic tasks. */
  public static TableSchema numeric(int columns, List<Modality> groups, int classes) {
    return new TableSchema(
        IntStream.range(0, columns).mapToObj(c -> Column.numeric("x" + c, 0, 1)).toList(),
        groups,
        "label",
        IntStream.range(0, classes).mapToObj(String::valueOf).toList());
  }

  private List<Modality> completed(List<Modality> groups) {
    Set<Integer> grouped = new HashSet<>();
    int last = columns.size() - 1;
    for (Modality group : groups) {
      Require.argument(
          !group.columns().isEmpty(),
          "modality %s has no columns (expected at least one)",
          group.name());
      for (int c : group.columns()) {
        Require.argument(c >= 0 && c <= last, "column=%s (expected 0 ... %s)", c, last);
        Require.argument(
            grouped.add(c), "column %s is in two modalities (expected one)", columns.get(c).name());
      }
    }
    List<Modality> all = new ArrayList<>(groups);
    for (int c = 0; c < columns.size(); c++) {
      if (!grouped.contains(c)) {
        all.add(new Modality(columns.get(c).name(), List.of(c)));
      }
    }
    return List.copyOf(all);
  }

  private static void checkDistinct(String what, List<String> names) {
    Set<String> seen = new HashSet<>();
    for (String name : names) {
      Require.argument(
          seen.add(name), "the %s '%s' is there twice (expected different names)", what, name);
    }
  }

  /** The columns, without the label. */
  public List<Column> columns() {
    return columns;
  }

  /** The place of a column's first feature in a row. */
  public int offset(int column) {
    return offsets[column];
  }

  /** The features of a row, D. */
  public int width() {
    return offsets[columns.size()];
  }

  /** The modalities. Every column is in exactly one. */
  public List<Modality> modalities() {
    return modalities;
  }

  public List<String> classes() {
    return classes;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof TableSchema that
        && columns.equals(that.columns)
        && modalities.equals(that.modalities)
        && label.equals(that.label)
        && classes.equals(that.classes);
  }

  @Override
  public int hashCode() {
    return List.of(columns, modalities, label, classes).hashCode();
  }

  @Override
  public String toString() {
    return "TableSchema[" + columns.size() + " columns, " + classes.size() + " classes]";
  }
}
