package org.estafette.format.data.table;

import static org.estafette.format.chat.VisibleText.quoted;
import static org.estafette.format.data.table.TableCells.listed;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.commons.io.function.Uncheck;
import org.estafette.algorithm.table.TableSchema;
import org.estafette.format.IndentedJson;
import org.estafette.format.chat.VisibleText;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * What is known of tables without their rows: of one site's, or of those of a whole run. Sites hand
 * it to the coordinator as JSON, and a run keeps it in its configuration and its checkpoints.
 *
 * @param label the column that is predicted
 * @param classes its values, sorted
 * @param rows from which the rest was computed
 * @param leftOut the columns that are not used
 * @param modalities as in {@code data.table.modalities}
 */
public record TableColumns(
    @JsonProperty(required = true) String label,
    @JsonProperty(required = true) List<String> classes,
    @JsonProperty(required = true) long rows,
    @JsonProperty(required = true) List<Column> columns,
    @JsonProperty(value = "left_out", required = true) List<String> leftOut,
    @JsonProperty(required = true) List<String> modalities) {
  /** Its name in a checkpoint. */
  public static final String FILE = "table.json";

  /** The description travels in the run's configuration, which must fit into a message. */
  public static final int MAX_BYTES = 1 << 16;

  private static final ObjectMapper JSON = new ObjectMapper();

  /**
   * A column of numbers, or else of categories.
   *
   * @param filled the number of its cells that are not empty
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Column(
      String name,
      long filled,
      @Nullable Double mean,
      @Nullable Double deviation,
      @Nullable List<String> categories) {
    /**
     * @throws IllegalArgumentException if it is neither kind of column
     */
    public Column {
      boolean numeric = mean != null && deviation != null && deviation >= 0;
      if (name == null || filled < 0 || (categories == null ? !numeric : categories.isEmpty())) {
        throw new IllegalArgumentException(
            "a column needs a name, and either categories or a mean and a deviation");
      }
      categories = categories == null ? null : List.copyOf(categories);
    }

    private TableSchema.Column inSchema() {
      double spread = Objects.requireNonNullElse(deviation, 0.0);
      return categories != null
          ? TableSchema.Column.categorical(name, categories)
          : TableSchema.Column.numeric(name, Objects.requireNonNull(mean), spread > 0 ? spread : 1);
    }

    /** The same column over two sites. */
    private Column with(Column other) {
      long both = filled + other.filled;
      if (categories != null && other.categories != null) {
        return new Column(name, both, null, null, union(categories, other.categories));
      }
      if (categories != null || other.categories != null) {
        throw new IllegalArgumentException(
            quoted(name)
                + " has numbers at one site and categories at another (expected one kind): give"
                + " it to --categorical or --ignore at both");
      }
      double share = both == 0 ? 0 : (double) other.filled / both;
      double step = Objects.requireNonNull(other.mean) - Objects.requireNonNull(mean);
      double variance =
          (1 - share) * Math.pow(Objects.requireNonNull(deviation), 2)
              + share * Math.pow(Objects.requireNonNull(other.deviation), 2)
              + share * (1 - share) * step * step;
      return new Column(name, both, mean + share * step, Math.sqrt(variance), null);
    }
  }

  public TableColumns {
    Objects.requireNonNull(label, "it has no label");
    classes = List.copyOf(classes);
    columns = List.copyOf(columns);
    leftOut = List.copyOf(leftOut);
    modalities = List.copyOf(modalities);
  }

  /**
   * Reads what {@link #json} has written.
   *
   * @throws IllegalArgumentException if it is something else
   */
  public static TableColumns parse(String json) {
    String reason = "it is empty";
    try {
      TableColumns columns = JSON.readValue(json, TableColumns.class);
      if (columns != null) {
        return columns;
      }
    } catch (JsonProcessingException e) {
      reason = VisibleText.of(e.getOriginalMessage().lines().findFirst().orElse(""));
    }
    throw new IllegalArgumentException(
        "it does not describe columns (expected what `estafette data columns` prints): " + reason);
  }

  /**
   * @param indented for people to read, or else in one line
   */
  public String json(boolean indented) {
    ObjectWriter writer = indented ? JSON.writer(IndentedJson.printer()) : JSON.writer();
    return Uncheck.get(() -> writer.writeValueAsString(this));
  }

  public List<String> names() {
    return columns.stream().map(Column::name).toList();
  }

  /** The column of that name, however it is spelled; null if there is none. */
  public @Nullable Column column(String name) {
    int at = TableCells.find(names(), name);
    return at < 0 ? null : columns.get(at);
  }

  public boolean isNumeric(String name) {
    Column column = column(name);
    return column != null && column.categories == null;
  }

  /**
   * The union with another site's columns. What either leaves out, the union leaves out.
   *
   * @throws IllegalArgumentException if their labels, or the kinds of a column, differ
   */
  public TableColumns with(TableColumns site) {
    if (!TableCells.key(label).equals(TableCells.key(site.label))) {
      throw new IllegalArgumentException(
          Texts.format(
              "its label is %s (expected %s, as in the run)", quoted(site.label), quoted(label)));
    }
    if (classes.size() > 1
        && site.classes.size() > 1
        && site.classes.stream().noneMatch(classes::contains)) {
      throw new IllegalArgumentException(
          Texts.format(
              "its classes are %s (expected some of %s): spell the labels alike at all sites",
              listed(site.classes), listed(classes)));
    }
    List<String> unused = union(leftOut, site.leftOut);
    List<String> names = names();
    List<Column> all = new ArrayList<>(columns);
    for (Column column : site.columns) {
      int known = TableCells.find(names, column.name);
      if (known < 0) {
        all.add(column);
      } else if (TableCells.find(unused, column.name) < 0) {
        all.set(known, all.get(known).with(column));
      }
    }
    all.removeIf(column -> TableCells.find(unused, column.name) >= 0);
    return new TableColumns(
        label, union(classes, site.classes), rows + site.rows, all, unused, modalities);
  }

  public TableColumns without(List<String> ignored) {
    List<String> unused = names().stream().filter(n -> TableCells.find(ignored, n) >= 0).toList();
    List<Column> kept = columns.stream().filter(c -> !unused.contains(c.name)).toList();
    return new TableColumns(label, classes, rows, kept, union(leftOut, unused), modalities);
  }

  public TableColumns withModalities(List<String> groups) {
    return new TableColumns(label, classes, rows, columns, leftOut, groups);
  }

  private static List<String> union(List<String> some, List<String> others) {
    return Stream.concat(some.stream(), others.stream()).distinct().sorted().toList();
  }

  /**
   * What a model needs to know.
   *
   * @throws IllegalArgumentException if there is nothing to learn, or a modality is wrong
   */
  public TableSchema schema() {
    if (classes.size() < 2) {
      throw new IllegalArgumentException(
          quoted(label) + " is always " + listed(classes) + " (expected at least two classes)");
    }
    if (columns.isEmpty()) {
      throw new IllegalArgumentException(
          "no column is left from which to predict " + quoted(label) + " (expected at least one)");
    }
    return new TableSchema(
        columns.stream().map(Column::inSchema).toList(),
        modalities.stream().map(this::modality).toList(),
        label,
        classes);
  }

  private TableSchema.Modality modality(String group) {
    int at = group.indexOf('=');
    if (at < 1) {
      throw new IllegalArgumentException(
          "the modality " + quoted(group) + " (expected NAME=COLUMN,COLUMN)");
    }
    List<Integer> members = new ArrayList<>();
    for (String name : group.substring(at + 1).split(",", -1)) {
      int column = TableCells.find(names(), name.strip());
      if (column < 0) {
        throw new IllegalArgumentException(
            Texts.format(
                "the modality %s names %s (expected one of %s)",
                quoted(group), quoted(name), listed(names())));
      }
      members.add(column);
    }
    return new TableSchema.Modality(group.substring(0, at).strip(), members);
  }
}
