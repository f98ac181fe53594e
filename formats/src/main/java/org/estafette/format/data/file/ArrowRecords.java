package org.estafette.format.data.file;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.arrow.flatbuf.Buffer;
import org.apache.arrow.flatbuf.Field;
import org.apache.arrow.flatbuf.Message;
import org.apache.arrow.flatbuf.MessageHeader;
import org.apache.arrow.flatbuf.RecordBatch;
import org.apache.arrow.flatbuf.Schema;
import org.jspecify.annotations.Nullable;

/**
 * The rows of an uncompressed Arrow stream or file, as {@code save_to_disk} of {@code datasets}
 * writes them: a schema, then batches of rows, each a message followed by the buffers of all
 * columns. Only the buffers of the wanted columns are held in memory.
 */
public final class ArrowRecords implements Records {
  private static final byte[] FILE_MARK = "ARROW1\0\0".getBytes(StandardCharsets.US_ASCII);

  /** Precedes the length of a message since Arrow 0.15. */
  private static final int CONTINUATION = -1;

  private final String file;
  private final InputStream in;
  private final List<String> names = new ArrayList<>();

  /** The wanted columns, in the order of their buffers. */
  private final Map<String, ArrowColumn> columns = new LinkedHashMap<>();

  private final Map<String, @Nullable Object> values = new HashMap<>();

  /** Bytes of the current batch's buffers that have been read or skipped. */
  private long consumed;

  private long rows;
  private int row = -1;
  private long rowsBefore;

  /**
   * @param file for messages
   * @param nested whether columns may hold more than strings, and none needs to be there
   * @throws UnreadableDataException if it has none of the wanted columns
   */
  public ArrowRecords(String file, InputStream bytes, Set<String> wanted, boolean nested)
      throws IOException {
    this.file = file;
    this.in = new BufferedInputStream(bytes);
    in.mark(FILE_MARK.length);
    if (!Arrays.equals(in.readNBytes(FILE_MARK.length), FILE_MARK)) {
      in.reset();
    }
    try {
      Message message = message();
      if (message == null || message.headerType() != MessageHeader.Schema) {
        throw unreadable("it does not begin with the schema of an Arrow file");
      }
      readSchema((Schema) message.header(new Schema()), wanted, nested);
      if (columns.isEmpty() && !nested) {
        throw next()
            ? UnreadableDataException.noColumn(file, wanted, names)
            : UnreadableDataException.noRows(file);
      }
    } catch (EOFException | RuntimeException e) {
      throw damaged(e);
    }
  }

  private void readSchema(Schema schema, Set<String> wanted, boolean nested)
      throws UnreadableDataException {
    int first = 0;
    String unknown = null;
    for (int i = 0; i < schema.fieldsLength(); i++) {
      Field field = schema.fields(i);
      ArrowColumn column = new ArrowColumn(field, first);
      boolean readable = nested ? column.holdsValues() : column.holdsStrings();
      if (readable) {
        names.add(field.name());
      }
      if (unknown == null && !ArrowColumn.isKnown(field)) {
        unknown = field.name();
      }
      if (wanted.contains(field.name())) {
        if (!readable) {
          throw unreadable("the column \"" + field.name() + "\" does not hold plain strings");
        }
        if (unknown != null) {
          throw unreadable("the type of the column \"" + unknown + "\" is unknown");
        }
        columns.put(field.name(), column);
      }
      first = column.endBuffer();
    }
  }

  @Override
  public void decodeJson() {
    columns.values().forEach(ArrowColumn::decodeJson);
  }

  @Override
  public boolean next() throws IOException {
    try {
      row++;
      while (row >= rows) {
        Message message = message();
        if (message == null) {
          return false;
        }
        consumed = 0;
        if (message.headerType() == MessageHeader.RecordBatch) {
          readBatch((RecordBatch) message.header(new RecordBatch()));
        }
        in.skipNBytes(message.bodyLength() - consumed);
      }
      columns.forEach((name, column) -> values.put(name, column.value(row, false)));
      return true;
    } catch (EOFException | RuntimeException e) {
      throw damaged(e);
    }
  }

  private void readBatch(RecordBatch batch) throws IOException {
    if (batch.compression() != null) {
      throw unreadable("it is compressed Arrow, or Feather");
    }
    for (ArrowColumn column : columns.values()) {
      column.load(index -> numbers(buffer(batch.buffers(index))));
    }
    rowsBefore += rows;
    rows = batch.length();
    row = 0;
  }

  private byte[] buffer(Buffer where) throws IOException {
    if (where.length() > 0) {
      in.skipNBytes(where.offset() - consumed);
      consumed = where.offset() + where.length();
    }
    return read(Math.toIntExact(where.length()));
  }

  /** The next message; null at the end of the stream. */
  private @Nullable Message message() throws IOException {
    in.mark(1);
    if (in.read() < 0) {
      return null;
    }
    in.reset();
    int length = numbers(read(Integer.BYTES)).getInt();
    if (length == CONTINUATION) {
      length = numbers(read(Integer.BYTES)).getInt();
    }
    return length == 0 ? null : Message.getRootAsMessage(numbers(read(length)));
  }

  private byte[] read(int length) throws IOException {
    byte[] bytes = in.readNBytes(length);
    if (bytes.length < length) {
      throw new EOFException();
    }
    return bytes;
  }

  private static ByteBuffer numbers(byte[] bytes) {
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  private UnreadableDataException damaged(Exception cause) {
    return new UnreadableDataException(
        file, 0, "it is cut off or damaged, or not an Arrow file; copy it again", cause);
  }

  private UnreadableDataException unreadable(String reason) {
    return new UnreadableDataException(
        file, reason + "; save the data as Parquet or JSON lines, for example with to_parquet");
  }

  @Override
  public @Nullable String text(String field) {
    Object value = values.get(field);
    return value instanceof String text
        ? text
        : value == null && columns.containsKey(field) ? "" : null;
  }

  @Override
  public @Nullable Object value(String field) {
    return values.get(field);
  }

  @Override
  public @Nullable Object exactValue(String field) throws IOException {
    ArrowColumn column = columns.get(field);
    try {
      return column == null ? null : column.value(row, true);
    } catch (RuntimeException e) {
      throw damaged(e);
    }
  }

  @Override
  public List<String> fields() {
    return names;
  }

  @Override
  public String position() {
    return "row " + (rowsBefore + row + 1);
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
