package org.estafette.format.data;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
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
import org.apache.arrow.flatbuf.Type;
import org.jspecify.annotations.Nullable;

/**
 * The rows of an uncompressed Arrow stream or file, as {@code save_to_disk} of {@code datasets}
 * writes them: a schema, then batches of rows, each a message followed by the buffers of all
 * columns. Only the buffers of the wanted columns are held in memory.
 */
final class ArrowRecords implements Records {
  private static final byte[] FILE_MARK = "ARROW1\0\0".getBytes(StandardCharsets.US_ASCII);

  /** Precedes the length of a message since Arrow 0.15. */
  private static final int CONTINUATION = -1;

  private final String file;
  private final InputStream in;
  private final List<String> names = new ArrayList<>();

  /** The wanted columns, in the order of their buffers. */
  private final Map<String, Column> columns = new LinkedHashMap<>();

  /** Bytes of the current batch's buffers that have been read or skipped. */
  private long consumed;

  private long rows;
  private int row = -1;
  private long rowsBefore;

  /** A column of strings, with its buffers in the current batch. */
  private static final class Column {
    final int firstBuffer;
    final boolean longOffsets;
    ByteBuffer present = ByteBuffer.allocate(0);
    ByteBuffer offsets = present;
    byte[] bytes = {};
    String text = "";

    Column(int firstBuffer, boolean longOffsets) {
      this.firstBuffer = firstBuffer;
      this.longOffsets = longOffsets;
    }

    void moveTo(int row) {
      boolean isNull = present.hasRemaining() && (present.get(row / 8) >> (row % 8) & 1) == 0;
      int length = isNull ? 0 : offset(row + 1) - offset(row);
      text = new String(bytes, offset(row), length, StandardCharsets.UTF_8);
    }

    private int offset(int row) {
      return longOffsets ? Math.toIntExact(offsets.getLong(8 * row)) : offsets.getInt(4 * row);
    }
  }

  /**
   * @param file for messages
   * @throws UnreadableDataException if it has none of the wanted columns
   */
  ArrowRecords(String file, InputStream bytes, Set<String> wanted) throws IOException {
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
      readSchema((Schema) message.header(new Schema()), wanted);
    } catch (EOFException | RuntimeException e) {
      throw damaged(e);
    }
  }

  private void readSchema(Schema schema, Set<String> wanted) throws UnreadableDataException {
    for (int i = 0; i < schema.fieldsLength(); i++) {
      Field field = schema.fields(i);
      byte type = field.typeType();
      if ((type == Type.Utf8 || type == Type.LargeUtf8) && field.dictionary() == null) {
        names.add(field.name());
        if (wanted.contains(field.name())) {
          int first = 0;
          for (int before = 0; before < i; before++) {
            first += buffers(schema.fields(before));
          }
          columns.put(field.name(), new Column(first, type == Type.LargeUtf8));
        }
      } else if (wanted.contains(field.name())) {
        throw unreadable("the column \"" + field.name() + "\" does not hold plain strings");
      }
    }
    if (columns.isEmpty()) {
      throw UnreadableDataException.noColumn(file, wanted, names);
    }
  }

  /** How many buffers a column has in each batch. */
  private int buffers(Field field) throws UnreadableDataException {
    if (field.dictionary() != null) {
      return 2;
    }
    int count =
        switch (field.typeType()) {
          case Type.Null -> 0;
          case Type.Struct_, Type.FixedSizeList -> 1;
          case Type.Int, Type.FloatingPoint, Type.Bool, Type.Decimal, Type.FixedSizeBinary -> 2;
          case Type.Date, Type.Time, Type.Timestamp, Type.Interval, Type.Duration -> 2;
          case Type.List, Type.LargeList, Type.Map -> 2;
          case Type.Binary, Type.LargeBinary, Type.Utf8, Type.LargeUtf8 -> 3;
          default -> throw unreadable("the type of the column \"" + field.name() + "\" is unknown");
        };
    for (int i = 0; i < field.childrenLength(); i++) {
      count += buffers(field.children(i));
    }
    return count;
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
      for (Column column : columns.values()) {
        column.moveTo(row);
      }
      return true;
    } catch (EOFException | RuntimeException e) {
      throw damaged(e);
    }
  }

  private void readBatch(RecordBatch batch) throws IOException {
    if (batch.compression() != null) {
      throw unreadable("it is compressed Arrow, or Feather");
    }
    for (Column column : columns.values()) {
      column.present = numbers(buffer(batch.buffers(column.firstBuffer)));
      column.offsets = numbers(buffer(batch.buffers(column.firstBuffer + 1)));
      column.bytes = buffer(batch.buffers(column.firstBuffer + 2));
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
    Column column = columns.get(field);
    return column == null ? null : column.text;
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
