package org.estafette.format.data;

import dev.hardwood.InputFile;
import dev.hardwood.metadata.PhysicalType;
import dev.hardwood.reader.ParquetFileReader;
import dev.hardwood.reader.RowReader;
import dev.hardwood.row.PqList;
import dev.hardwood.row.PqMap;
import dev.hardwood.row.PqStruct;
import dev.hardwood.schema.ColumnProjection;
import dev.hardwood.schema.ColumnSchema;
import dev.hardwood.schema.SchemaNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.DoubleConsumer;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/** The rows of a Parquet file. */
final class ParquetRecords implements Records {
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
  private final RowReader rows;
  private final boolean nested;
  private final @Nullable Object[] values;
  private long row;

  private ParquetRecords(
      Path file,
      ParquetFileReader parquet,
      Set<String> wanted,
      boolean nested,
      DoubleConsumer progress)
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
      throw UnreadableDataException.noColumn(file.toString(), wanted, columns);
    }
    this.values = new Object[read.size()];
    // Rows can only be counted through a column.
    List<String> projected = read.isEmpty() ? columns.subList(0, 1) : read;
    ColumnProjection projection = ColumnProjection.columns(projected.toArray(String[]::new));
    this.rows = parquet.buildRowReader().projection(projection).build();
  }

  /**
   * Opens a file.
   *
   * @param nested whether columns may hold more than strings, and none needs to be there
   * @param progress receives the fraction of rows read
   * @throws UnreadableDataException if it has none of the wanted columns, or is damaged
   */
  static ParquetRecords open(Path file, Set<String> wanted, boolean nested, DoubleConsumer progress)
      throws UnreadableDataException {
    try {
      ParquetFileReader parquet = ParquetFileReader.open(InputFile.of(file));
      try {
        return new ParquetRecords(file, parquet, wanted, nested, progress);
      } catch (IOException | RuntimeException e) {
        parquet.close();
        throw e;
      }
    } catch (UnreadableDataException e) {
      throw e;
    } catch (IOException | RuntimeException e) {
      throw new UnreadableDataException(file.toString(), 0, reason(file, e), e);
    }
  }

  /** Opens a file to read all of its columns. */
  static ParquetRecords openAll(Path file) throws IOException {
    try (ParquetRecords probe = open(file, Set.of(), true, _ -> {})) {
      return open(file, Set.copyOf(probe.fields()), true, _ -> {});
    }
  }

  @Override
  public boolean next() throws UnreadableDataException {
    try {
      if (!rows.hasNext()) {
        return false;
      }
      rows.next();
      progress.accept((double) row++ / parquet.getFileMetaData().numRows());
      for (int i = 0; i < values.length; i++) {
        values[i] =
            rows.isNull(i) ? null : nested ? plain(rows.getValue(i), false) : rows.getString(i);
      }
      return true;
    } catch (RuntimeException e) {
      throw new UnreadableDataException(file.toString(), 0, reason(file, e), e);
    }
  }

  /**
   * The library's views of a row as lists and maps.
   *
   * @param exact as in {@link #exactValue}
   */
  private static @Nullable Object plain(@Nullable Object value, boolean exact) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    switch (value) {
      case PqStruct struct -> {
        for (int i = 0; i < struct.getFieldCount(); i++) {
          if (!struct.isNull(i)) {
            fields.put(struct.getFieldName(i), plain(struct.getValue(i), exact));
          } else if (exact) {
            fields.put(struct.getFieldName(i), null);
          }
        }
      }
      case PqMap map ->
          map.getEntries()
              .forEach(e ->
                  fields.put(String.valueOf(plain(e.getKey(), false)), plain(e.getValue(), exact)));
      case PqList list -> {
        return list.values().stream().map(each -> plain(each, exact)).toList();
      }
      case byte[] bytes -> {
        return exact ? bytes : new String(bytes, StandardCharsets.UTF_8);
      }
      case null, default -> {
        return value;
      }
    }
    return fields;
  }

  @Override
  public @Nullable String text(String field) {
    return value(field) instanceof String text ? text : places.containsKey(field) ? "" : null;
  }

  @Override
  public @Nullable Object value(String field) {
    Integer column = places.get(field);
    return column == null ? null : values[column];
  }

  @Override
  public @Nullable Object exactValue(String field) {
    Integer column = places.get(field);
    return column == null || values[column] == null ? null : plain(rows.getValue(column), true);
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
