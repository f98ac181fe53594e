package org.estafette.format.data.file;

import dev.hardwood.InputFile;
import dev.hardwood.metadata.LogicalType;
import dev.hardwood.metadata.PhysicalType;
import dev.hardwood.reader.ParquetFileReader;
import dev.hardwood.reader.RowGroupPredicate;
import dev.hardwood.row.PqList;
import dev.hardwood.row.PqMap;
import dev.hardwood.row.PqStruct;
import dev.hardwood.schema.ColumnProjection;
import dev.hardwood.schema.ColumnSchema;
import dev.hardwood.schema.SchemaNode;
import dev.hardwood.schema.SchemaNode.GroupNode;
import dev.hardwood.schema.SchemaNode.PrimitiveNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.DoubleConsumer;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.estafette.format.chat.JsonValues;
import org.jspecify.annotations.Nullable;

/** The rows of a Parquet file. */
public final class ParquetRecords implements Records {
  /** Silenced because the library logs which CPU it detected. */
  private static final Logger LIBRARY = Logger.getLogger("dev.hardwood");

  static {
    LIBRARY.setLevel(Level.WARNING);
  }

  private final Path file;
  private final DoubleConsumer progress;
  private final ParquetFileReader parquet;
  private final List<String> columns;
  private final Map<String, Integer> places = new HashMap<>();
  private final ParquetRows rows;
  private final boolean nested;
  private final @Nullable Object[] values;
  private final @Nullable SchemaNode[] types;
  private boolean decodesJson;
  private long row;

  private ParquetRecords(
      Path file,
      ParquetFileReader parquet,
      Set<String> wanted,
      boolean nested,
      DoubleConsumer progress,
      @Nullable RowGroupPredicate groups)
      throws IOException {
    this.file = file;
    this.progress = progress;
    this.parquet = parquet;
    this.nested = nested;
    this.columns =
        nested
            ? parquet.getFileSchema().getRootNode().children().stream()
                .map(SchemaNode::name)
                .toList()
            : parquet.getFileSchema().getColumns().stream()
                .filter(c -> c.type() == PhysicalType.BYTE_ARRAY && c.maxRepetitionLevel() == 0)
                .map(ColumnSchema::name)
                .toList();
    List<String> read = columns.stream().filter(wanted::contains).distinct().toList();
    read.forEach(name -> places.put(name, places.size()));
    if (read.isEmpty() && !nested) {
      throw parquet.getFileMetaData().numRows() == 0
          ? UnreadableDataException.noRows(file.toString())
          : UnreadableDataException.noColumn(file.toString(), wanted, columns);
    }
    this.values = new Object[read.size()];
    GroupNode root = parquet.getFileSchema().getRootNode();
    this.types = read.stream().map(name -> child(root, name)).toArray(SchemaNode[]::new);
    // Rows can only be counted through a column.
    List<String> projected = read.isEmpty() ? columns.subList(0, 1) : read;
    ColumnProjection projection = ColumnProjection.columns(projected.toArray(String[]::new));
    boolean plain = !nested && read.size() == 1 && types[0] instanceof SchemaNode.PrimitiveNode;
    if (groups != null && !nested && !plain) {
      throw UnreadableDataException.noColumn(file.toString(), wanted, columns);
    }
    this.rows =
        plain
            ? new ParquetRows.OfStrings(parquet, read.getFirst(), groups)
            : new ParquetRows.OfGroups(parquet, projection);
  }

  /**
   * Opens a file.
   *
   * @param nested whether columns may hold more than strings, and none needs to be there
   * @param progress receives the fraction of rows read
   * @throws UnreadableDataException if it has none of the wanted columns, or is damaged
   */
  public static ParquetRecords open(
      Path file, Set<String> wanted, boolean nested, DoubleConsumer progress)
      throws UnreadableDataException {
    return open(file, InputFile.of(file), null, wanted, nested, progress);
  }

  /**
   * The same for a file that is read through {@code input}.
   *
   * @param file for messages
   * @param groups the row groups whose strings are read; null for all. Nested columns are read from
   *     the first row
   */
  public static ParquetRecords open(
      Path file,
      InputFile input,
      @Nullable RowGroupPredicate groups,
      Set<String> wanted,
      boolean nested,
      DoubleConsumer progress)
      throws UnreadableDataException {
    try {
      ParquetFileReader parquet = ParquetFileReader.open(input);
      try {
        return new ParquetRecords(file, parquet, wanted, nested, progress, groups);
      } catch (IOException | RuntimeException e) {
        parquet.close();
        throw e;
      }
    } catch (UnreadableDataException e) {
      throw e;
    } catch (IOException | RuntimeException e) {
      throw unreadable(file, e);
    }
  }

  public static ParquetRecords openAll(Path file) throws IOException {
    try (ParquetRecords probe = open(file, Set.of(), true, _ -> {})) {
      return open(file, Set.copyOf(probe.fields()), true, _ -> {});
    }
  }

  @Override
  public boolean next() throws UnreadableDataException {
    try {
      if (!rows.next()) {
        // The library takes an interrupt for the end of the rows.
        if (Thread.currentThread().isInterrupted()) {
          throw new RangeFile.Outage(file.toString(), "interrupted", false, null).unreadable();
        }
        return false;
      }
      progress.accept((double) row++ / parquet.getFileMetaData().numRows());
      for (int i = 0; i < values.length; i++) {
        values[i] = plain(nested ? rows.value(i) : rows.string(i), types[i], false);
      }
      return true;
    } catch (RuntimeException e) {
      throw unreadable(file, e);
    }
  }

  /**
   * The library's views of a row as lists and maps.
   *
   * @param type of the value in the schema; only needed to decode JSON
   * @param exact as in {@link #exactValue}
   */
  private @Nullable Object plain(@Nullable Object value, @Nullable SchemaNode type, boolean exact) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    GroupNode group = decodesJson && type instanceof GroupNode node ? node : null;
    switch (value) {
      case PqStruct struct -> {
        for (int i = 0; i < struct.getFieldCount(); i++) {
          String name = struct.getFieldName(i);
          Object field =
              struct.isNull(i) ? null : plain(struct.getValue(i), child(group, name), exact);
          if (exact || field != null) {
            fields.put(name, field);
          }
        }
      }
      case PqMap map -> {
        SchemaNode ofValues = group == null ? null : group.getMapValue();
        map.getEntries()
            .forEach(e ->
                fields.put(
                    String.valueOf(plain(e.getKey(), null, false)),
                    plain(e.getValue(), ofValues, exact)));
      }
      case PqList list -> {
        SchemaNode element = group == null ? null : group.getListElement();
        return list.values().stream().map(each -> plain(each, element, exact)).toList();
      }
      case byte[] bytes -> {
        return exact && !isDecoded(type)
            ? bytes
            : plain(new String(bytes, StandardCharsets.UTF_8), type, exact);
      }
      case String text when isDecoded(type) -> {
        return JsonValues.decoded(text);
      }
      case null, default -> {
        return value;
      }
    }
    return fields;
  }

  private static @Nullable SchemaNode child(@Nullable GroupNode group, String name) {
    return group == null
        ? null
        : group.children().stream().filter(c -> c.name().equals(name)).findFirst().orElse(null);
  }

  private boolean isDecoded(@Nullable SchemaNode type) {
    return decodesJson && type instanceof PrimitiveNode && holdsJson(type);
  }

  private static boolean holdsJson(@Nullable SchemaNode type) {
    return type instanceof GroupNode group
        ? group.children().stream().anyMatch(ParquetRecords::holdsJson)
        : type instanceof PrimitiveNode leaf && leaf.logicalType() instanceof LogicalType.JsonType;
  }

  @Override
  public void decodeJson() {
    decodesJson = Arrays.stream(types).anyMatch(ParquetRecords::holdsJson);
  }

  @Override
  public @Nullable String text(String field) {
    Object value = value(field);
    return value instanceof String text
        ? text
        : value == null && places.containsKey(field) ? "" : null;
  }

  @Override
  public @Nullable Object value(String field) {
    Integer column = places.get(field);
    return column == null ? null : values[column];
  }

  @Override
  public @Nullable Object exactValue(String field) {
    Integer column = places.get(field);
    return column == null || values[column] == null
        ? null
        : plain(rows.value(column), types[column], true);
  }

  @Override
  public List<String> fields() {
    return columns;
  }

  @Override
  public String position() {
    return "row " + row;
  }

  @Override
  public void close() throws IOException {
    try (parquet) {
      rows.close();
    }
  }

  private static UnreadableDataException unreadable(Path file, Exception cause) {
    RangeFile.Outage outage = RangeFile.Outage.behind(cause);
    return outage != null
        ? outage.unreadable()
        : new UnreadableDataException(file.toString(), 0, reason(file, cause), cause);
  }

  private static String reason(Path file, Throwable thrown) {
    Throwable cause = thrown;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause.getMessage()
        + "; to convert the file with Python: python3 -c \"import pandas; pandas.read_parquet('"
        + file
        + "').to_json('data.jsonl', orient='records', lines=True)\"";
  }
}
