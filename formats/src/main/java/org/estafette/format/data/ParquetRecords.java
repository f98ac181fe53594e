package org.estafette.format.data;

import dev.hardwood.InputFile;
import dev.hardwood.metadata.PhysicalType;
import dev.hardwood.reader.ParquetFileReader;
import dev.hardwood.reader.RowReader;
import dev.hardwood.schema.ColumnProjection;
import dev.hardwood.schema.ColumnSchema;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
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
  private final List<String> read;
  private final RowReader rows;
  private final String[] texts;
  private long row;

  private ParquetRecords(
      Path file, ParquetFileReader parquet, Set<String> wanted, DoubleConsumer progress)
      throws IOException {
    this.file = file;
    this.progress = progress;
    this.parquet = parquet;
    this.columns =
        parquet.getFileSchema().getColumns().stream()
            .filter(c -> c.type() == PhysicalType.BYTE_ARRAY && c.maxRepetitionLevel() == 0)
            .map(ColumnSchema::name)
            .toList();
    this.read = columns.stream().filter(wanted::contains).distinct().toList();
    if (read.isEmpty()) {
      throw UnreadableDataException.noColumn(file.toString(), wanted, columns);
    }
    this.texts = new String[read.size()];
    ColumnProjection projection = ColumnProjection.columns(read.toArray(String[]::new));
    this.rows = parquet.buildRowReader().projection(projection).build();
  }

  /**
   * Opens a file.
   *
   * @param progress receives the fraction of rows read
   * @throws UnreadableDataException if it has none of the wanted columns, or is damaged
   */
  static ParquetRecords open(Path file, Set<String> wanted, DoubleConsumer progress)
      throws UnreadableDataException {
    try {
      ParquetFileReader parquet = ParquetFileReader.open(InputFile.of(file));
      try {
        return new ParquetRecords(file, parquet, wanted, progress);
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

  @Override
  public boolean next() throws UnreadableDataException {
    try {
      if (!rows.hasNext()) {
        return false;
      }
      rows.next();
      progress.accept((double) row++ / parquet.getFileMetaData().numRows());
      for (int i = 0; i < texts.length; i++) {
        texts[i] = rows.isNull(i) ? "" : rows.getString(i);
      }
      return true;
    } catch (RuntimeException e) {
      throw new UnreadableDataException(file.toString(), 0, reason(file, e), e);
    }
  }

  @Override
  public @Nullable String text(String field) {
    int column = read.indexOf(field);
    return column < 0 ? null : texts[column];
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
