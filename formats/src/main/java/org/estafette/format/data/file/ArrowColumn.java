package org.estafette.format.data.file;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.arrow.flatbuf.Date;
import org.apache.arrow.flatbuf.DateUnit;
import org.apache.arrow.flatbuf.Decimal;
import org.apache.arrow.flatbuf.Field;
import org.apache.arrow.flatbuf.FixedSizeList;
import org.apache.arrow.flatbuf.FloatingPoint;
import org.apache.arrow.flatbuf.Int;
import org.apache.arrow.flatbuf.KeyValue;
import org.apache.arrow.flatbuf.Precision;
import org.apache.arrow.flatbuf.Timestamp;
import org.apache.arrow.flatbuf.Type;
import org.apache.commons.io.function.IOFunction;
import org.estafette.format.chat.JsonValues;
import org.jspecify.annotations.Nullable;

/** A column of an Arrow file, with its buffers in the current batch. */
final class ArrowColumn {

  private static final List<ChronoUnit> TIME_UNITS =
      List.of(ChronoUnit.SECONDS, ChronoUnit.MILLIS, ChronoUnit.MICROS, ChronoUnit.NANOS);

  private final Field field;
  private final String name;
  private final byte type;

  /** Bits of a number. */
  private final int width;

  private final int firstBuffer;

  /** Which rows are not null; then offsets or values; then the bytes of strings. */
  private final ByteBuffer[] buffers;

  private final List<ArrowColumn> children = new ArrayList<>();

  private boolean decodesJson;

  /**
   * @param firstBuffer how many buffers the columns before it have
   */
  ArrowColumn(Field field, int firstBuffer) {
    this.field = field;
    this.name = String.valueOf(field.name());
    this.type = field.dictionary() == null ? field.typeType() : Type.NONE;
    this.width =
        switch (type) {
          case Type.Int -> ((Int) field.type(new Int())).bitWidth();
          case Type.FloatingPoint ->
              16
                  << (((FloatingPoint) field.type(new FloatingPoint())).precision()
                      - Precision.HALF);
          default -> 0;
        };
    this.firstBuffer = firstBuffer;
    this.buffers = new ByteBuffer[ownBuffers(field)];
    int next = firstBuffer + buffers.length;
    for (int i = 0; type != Type.NONE && i < field.childrenLength(); i++) {
      children.add(new ArrowColumn(field.children(i), next));
      next = children.getLast().endBuffer();
    }
  }

  /** Whether the number of its buffers is known, without which later columns cannot be found. */
  static boolean isKnown(Field field) {
    boolean known = field.dictionary() != null || field.typeType() == Type.Null;
    known |= ownBuffers(field) > 0;
    for (int i = 0; i < field.childrenLength(); i++) {
      known &= field.dictionary() != null || isKnown(field.children(i));
    }
    return known;
  }

  private static int ownBuffers(Field field) {
    if (field.dictionary() != null) {
      return 2;
    }
    return switch (field.typeType()) {
      case Type.Struct_, Type.FixedSizeList -> 1;
      case Type.Int, Type.FloatingPoint, Type.Bool, Type.Decimal, Type.FixedSizeBinary -> 2;
      case Type.Date, Type.Time, Type.Timestamp, Type.Interval, Type.Duration -> 2;
      case Type.List, Type.LargeList, Type.Map -> 2;
      case Type.Binary, Type.LargeBinary, Type.Utf8, Type.LargeUtf8 -> 3;
      default -> 0;
    };
  }

  /** The first buffer of the next column. */
  int endBuffer() {
    return children.isEmpty() ? firstBuffer + buffers.length : children.getLast().endBuffer();
  }

  boolean holdsStrings() {
    return type == Type.Utf8 || type == Type.LargeUtf8;
  }

  /** Whether it holds strings, or lists or objects of anything. */
  boolean holdsValues() {
    return type != Type.NONE;
  }

  void decodeJson() {
    for (int i = 0; i < field.customMetadataLength(); i++) {
      KeyValue entry = field.customMetadata(i);
      decodesJson |=
          "ARROW:extension:name".equals(entry.key()) && "arrow.json".equals(entry.value());
    }

    children.forEach(ArrowColumn::decodeJson);
  }

  /** Reads its buffers from a batch by their indexes, in ascending order. */
  void load(IOFunction<Integer, ByteBuffer> batch) throws IOException {
    for (int i = 0; i < buffers.length; i++) {
      buffers[i] = batch.apply(firstBuffer + i);
    }
    for (ArrowColumn child : children) {
      child.load(batch);
    }
  }

  /**
   * As {@link Records#value}; null also for what JSON does not have, such as images and dates.
   *
   * @param exact as {@link Records#exactValue} instead
   */
  @Nullable Object value(int row, boolean exact) {
    if (buffers.length == 0 || (buffers[0].hasRemaining() && !bit(buffers[0], row))) {
      return null;
    }
    return switch (type) {
      case Type.Utf8, Type.LargeUtf8 -> decodesJson ? JsonValues.decoded(text(row)) : text(row);
      case Type.Bool -> Boolean.valueOf(bit(buffers[1], row));
      case Type.Int -> Long.valueOf(exact ? withSign(integer(row)) : integer(row));
      case Type.FloatingPoint -> Double.valueOf(number(row));
      case Type.List, Type.LargeList -> list(offset(row), offset(row + 1), exact);
      case Type.Struct_ -> object(row, exact);
      default -> exact ? beyondJson(row) : null;
    };
  }

  private String text(int row) {
    return new String(
        buffers[2].array(), offset(row), offset(row + 1) - offset(row), StandardCharsets.UTF_8);
  }

  private @Nullable Object beyondJson(int row) {
    return switch (type) {
      case Type.Binary, Type.LargeBinary ->
          bytes(buffers[2], offset(row), offset(row + 1) - offset(row));
      case Type.FixedSizeList -> {
        int size = ((FixedSizeList) field.type(new FixedSizeList())).listSize();
        yield list(row * size, (row + 1) * size, true);
      }
      case Type.Date ->
          ((Date) field.type(new Date())).unit() == DateUnit.DAY
              ? LocalDate.ofEpochDay(buffers[1].getInt(4 * row))
              : LocalDate.ofInstant(
                  Instant.ofEpochMilli(buffers[1].getLong(8 * row)), ZoneOffset.UTC);
      case Type.Timestamp -> timestamp(row, (Timestamp) field.type(new Timestamp()));
      case Type.Decimal -> decimal(row, (Decimal) field.type(new Decimal()));
      default -> null;
    };
  }

  private static byte[] bytes(ByteBuffer from, int start, int length) {
    Objects.checkFromIndexSize(start, length, from.limit());
    return Arrays.copyOfRange(from.array(), start, start + length);
  }

  private Object timestamp(int row, Timestamp kind) {
    Instant time = Instant.EPOCH.plus(buffers[1].getLong(8 * row), TIME_UNITS.get(kind.unit()));
    return kind.timezone() == null ? LocalDateTime.ofInstant(time, ZoneOffset.UTC) : time;
  }

  private BigDecimal decimal(int row, Decimal kind) {
    int size = kind.bitWidth() / 8;
    byte[] lowFirst = bytes(buffers[1], row * size, size);
    byte[] highFirst = new byte[size];
    for (int i = 0; i < size; i++) {
      highFirst[i] = lowFirst[size - 1 - i];
    }
    return new BigDecimal(new BigInteger(highFirst), kind.scale());
  }

  private long withSign(long bits) {
    return ((Int) field.type(new Int())).isSigned() ? bits : bits & (-1L >>> (Long.SIZE - width));
  }

  private long integer(int row) {
    return switch (width) {
      case 8 -> buffers[1].get(row);
      case 16 -> buffers[1].getShort(2 * row);
      case 32 -> buffers[1].getInt(4 * row);
      default -> buffers[1].getLong(8 * row);
    };
  }

  private double number(int row) {
    return switch (width) {
      case 16 -> Float.float16ToFloat(buffers[1].getShort(2 * row));
      case 32 -> buffers[1].getFloat(4 * row);
      default -> buffers[1].getDouble(8 * row);
    };
  }

  private List<@Nullable Object> list(int from, int to, boolean exact) {
    List<@Nullable Object> values = new ArrayList<>();
    for (int i = from; i < to; i++) {
      values.add(children.getFirst().value(i, exact));
    }
    return values;
  }

  private Map<String, @Nullable Object> object(int row, boolean exact) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    for (ArrowColumn child : children) {
      Object value = child.value(row, exact);
      if (exact || value != null) {
        fields.put(child.name, value);
      }
    }
    return fields;
  }

  private int offset(int row) {
    return type == Type.LargeUtf8 || type == Type.LargeList || type == Type.LargeBinary
        ? Math.toIntExact(buffers[1].getLong(8 * row))
        : buffers[1].getInt(4 * row);
  }

  private static boolean bit(ByteBuffer bits, int row) {
    return (bits.get(row / 8) >> (row % 8) & 1) != 0;
  }
}
