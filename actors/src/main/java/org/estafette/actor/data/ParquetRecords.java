package org.estafette.actor.data;

import dev.hardwood.InputFile;
import dev.hardwood.metadata.PhysicalType;
import dev.hardwood.reader.ParquetFileReader;
import dev.hardwood.reader.RowReader;
import dev.hardwood.schema.ColumnProjection;
import dev.hardwood.schema.ColumnSchema;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.DoubleConsumer;
import java.util.logging.Level;
import java.util.logging.Logger;

/** Reads the texts of a column of a Parquet file. */
final class ParquetRecords {
  /** Silenced because the library logs which CPU it detected. */
  private static final Logger LIBRARY = Logger.getLogger("dev.hardwood");

  static {
    LIBRARY.setLevel(Level.WARNING);
  }

  private ParquetRecords() {}

  /**
   * Reads all rows.
   *
   * @param column name of the column with the texts
   * @param source of the documents
   * @param progress receives the fraction of rows read
   * @return whether more documents are wanted
   * @throws UnreadableDataException if there is no such column, or the file is damaged
   */
  static boolean read(
      Path file, String column, String source, DoubleConsumer progress, StreamedDocument.Sink sink)
      throws UnreadableDataException {
    try (ParquetFileReader parquet = ParquetFileReader.open(InputFile.of(file))) {
      List<String> columns =
          parquet.getFileSchema().getColumns().stream()
              .filter(c -> c.type() == PhysicalType.BYTE_ARRAY && c.maxRepetitionLevel() == 0)
              .map(ColumnSchema::name)
              .toList();
      if (!columns.contains(column)) {
        throw new UnreadableDataException(
            file.toString(),
            "there is no text column \""
                + column
                + "\" (expected one of "
                + columns
                + " in data.field)");
      }
      try (RowReader rows =
          parquet.buildRowReader().projection(ColumnProjection.columns(column)).build()) {
        double all = parquet.getFileMetaData().numRows();
        for (long row = 0; rows.hasNext(); row++) {
          rows.next();
          progress.accept(row / all);
          String text = rows.isNull(0) ? "" : rows.getString(0);
          if (!text.isEmpty() && !sink.accept(StreamedDocument.of(source, text))) {
            return false;
          }
        }
      }
      return true;
    } catch (UnreadableDataException e) {
      throw e;
    } catch (IOException | RuntimeException e) {
      throw new UnreadableDataException(file.toString(), 0, reason(file, e), e);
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
