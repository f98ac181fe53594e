package org.estafette.format.data.file;

import dev.hardwood.metadata.RowGroup;
import dev.hardwood.reader.ColumnReader;
import dev.hardwood.reader.ParquetFileReader;
import dev.hardwood.reader.RowGroupPredicate;
import dev.hardwood.reader.RowReader;
import dev.hardwood.schema.ColumnProjection;
import java.util.Iterator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Goes through the rows of a Parquet file in little memory. By itself, the library decodes up to
 * half a million rows at once, which for documents is gigabytes.
 */
sealed interface ParquetRows extends AutoCloseable {
  /** Moves to the next row; false at the end. */
  boolean next();

  /** What a column of any type holds in this row. */
  @Nullable Object value(int column);

  /** The same for a column of strings. */
  @Nullable String string(int column);

  @Override
  void close();

  /** One column of strings, a few rows at a time. */
  final class OfStrings implements ParquetRows {
    private static final int ROWS = 256;

    private final ColumnReader reader;
    private @Nullable String[] batch = {};
    private int row;

    /**
     * @param groups null for all
     */
    OfStrings(ParquetFileReader file, String column, @Nullable RowGroupPredicate groups) {
      ParquetFileReader.ColumnReaderBuilder all = file.buildColumnReader(column).batchSize(ROWS);
      this.reader = (groups == null ? all : all.filter(groups)).build();
    }

    @Override
    public boolean next() {
      for (row++; row >= batch.length; row = 0) {
        if (!reader.nextBatch()) {
          return false;
        }
        batch = reader.getStrings();
      }
      return true;
    }

    @Override
    public @Nullable Object value(int column) {
      return batch[row];
    }

    @Override
    public @Nullable String string(int column) {
      return batch[row];
    }

    @Override
    public void close() {
      reader.close();
    }
  }

  /** Any columns, a few row groups at a time. */
  final class OfGroups implements ParquetRows {
    private static final long BYTES = 1 << 22;

    /** Many readers only look at the first rows, and one row group may be the whole file. */
    private static final int FIRST_ROWS = 1024;

    private final ParquetFileReader file;
    private final ColumnProjection projection;
    private final Iterator<RowGroup> groups;
    private @Nullable RowReader reader;
    private long rowsBefore;

    /** The rows of the groups so far that no reader has been given. */
    private long left;

    OfGroups(ParquetFileReader file, ColumnProjection projection) {
      this.file = file;
      this.projection = projection;
      this.groups = file.getFileMetaData().rowGroups().iterator();
    }

    @Override
    public boolean next() {
      while (reader == null || !reader.hasNext()) {
        close();
        for (long bytes = 0; groups.hasNext() && (left == 0 || (bytes > 0 && bytes < BYTES)); ) {
          RowGroup group = groups.next();
          left += group.numRows();
          bytes += group.totalByteSize();
        }
        long rows = rowsBefore == 0 ? Math.min(left, FIRST_ROWS) : left;
        left -= rows;
        if (rows == 0) {
          return false;
        }
        reader = file.buildRowReader().projection(projection).skip(rowsBefore).head(rows).build();
        rowsBefore += rows;
      }
      reader.next();
      return true;
    }

    @Override
    public @Nullable Object value(int column) {
      RowReader row = Objects.requireNonNull(reader);
      return row.isNull(column) ? null : row.getValue(column);
    }

    @Override
    public @Nullable String string(int column) {
      RowReader row = Objects.requireNonNull(reader);
      return row.isNull(column) ? null : row.getString(column);
    }

    @Override
    public void close() {
      if (reader != null) {
        reader.close();
        reader = null;
      }
    }
  }
}
