package org.estafette.format.data;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.estafette.algorithm.data.TokenArray;
import org.estafette.format.data.token.TokenFolder;
import org.estafette.notice.Require;
import org.jspecify.annotations.Nullable;

/**
 * Reads what {@link SampleOutput} has written. Another machine has chosen these bytes, so nothing
 * is allocated beyond their number, and each token is checked. All methods throw an {@link
 * IllegalArgumentException}, an {@link IndexOutOfBoundsException} or a {@link ClassCastException}
 * at other content than is asked for.
 */
final class SampleInput {
  /** The deepest nesting of a value, which is also the limit of the JSON readers. */
  private static final int MAX_DEPTH = 1000;

  private final MemorySegment file;
  private long position;

  private SampleInput(MemorySegment file) {
    this.file = file;
  }

  static SampleInput of(Path file) throws IOException {
    return new SampleInput(TokenFolder.map(file));
  }

  private MemorySegment take(long bytes) {
    MemorySegment next = file.asSlice(position, bytes);
    position += bytes;
    return next;
  }

  private ByteBuffer counted(int width) {
    return take((long) readInt() * width).asByteBuffer();
  }

  int readByte() {
    return take(1).get(ValueLayout.JAVA_BYTE, 0);
  }

  boolean readBoolean() {
    return readByte() != 0;
  }

  int readInt() {
    return take(Integer.BYTES).asByteBuffer().getInt();
  }

  long readLong() {
    return take(Long.BYTES).asByteBuffer().getLong();
  }

  /** The tokens are not copied: they stay in the file. */
  TokenArray readTokens(int vocabulary) {
    int width = TokenArray.width(vocabulary);
    TokenArray tokens = new TokenArray(List.of(take(readLong() * width)), width);
    for (long at = 0; at < tokens.length(); at += SampleOutput.CHUNK) {
      checked(tokens, at, (int) Math.min(SampleOutput.CHUNK, tokens.length() - at), vocabulary);
    }
    return tokens;
  }

  /** Numbers from 0 to just below a bound. */
  int[] readInts(int bound) {
    int count = readInt();
    int width = readByte();
    return checked(new TokenArray(List.of(take((long) count * width)), width), 0, count, bound);
  }

  private static int[] checked(TokenArray numbers, long from, int count, int bound) {
    int[] values = new int[count];
    numbers.copy(from, count, values, 0);
    for (int value : values) {
      if (value < 0 || value >= bound) {
        throw new IllegalArgumentException(
            "it has the number " + value + " (expected 0 to " + (bound - 1) + ")");
      }
    }
    return values;
  }

  long[] readLongs() {
    ByteBuffer bytes = counted(Long.BYTES);
    long[] values = new long[bytes.remaining() / Long.BYTES];
    bytes.asLongBuffer().get(values);
    return values;
  }

  float[] readFloats() {
    ByteBuffer bytes = counted(Float.BYTES);
    float[] values = new float[bytes.remaining() / Float.BYTES];
    bytes.asFloatBuffer().get(values);
    return values;
  }

  /** A value that is not null. */
  <T> T read(Class<T> type) {
    return present(readValue(0), type);
  }

  <T> List<T> readList(Class<T> type) {
    List<?> list = read(List.class);
    return list.stream().map(each -> present(each, type)).toList();
  }

  Map<String, @Nullable Object> readMap() {
    Require.argument(readByte() == '{', "it lacks an object");
    return readFields(0);
  }

  private static <T> T present(@Nullable Object value, Class<T> type) {
    if (value == null) {
      throw new IllegalArgumentException("it lacks a value");
    }
    return type.cast(value);
  }

  private @Nullable Object readValue(int depth) {
    Require.argument(depth <= MAX_DEPTH, "a value is nested too deeply");
    int type = readByte();
    return switch (type) {
      case '0' -> null;
      case '[' -> {
        List<@Nullable Object> list = new ArrayList<>();
        for (int left = readInt(); left > 0; left--) {
          list.add(readValue(depth + 1));
        }
        yield list;
      }
      case '{' -> readFields(depth);
      case 'b' -> take(readInt()).toArray(ValueLayout.JAVA_BYTE);
      default -> parsed(type, readText());
    };
  }

  private Map<String, @Nullable Object> readFields(int depth) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    for (int left = readInt(); left > 0; left--) {
      fields.put(readText(), readValue(depth + 1));
    }
    return fields;
  }

  private static Object parsed(int type, String text) {
    try {
      return switch (type) {
        case 'z' -> Boolean.valueOf(text);
        case 'f' -> Float.valueOf(text);
        case 'd' -> Double.valueOf(text);
        case 'D' -> new BigDecimal(text);
        case 'I' -> new BigInteger(text);
        case 'l' -> Long.valueOf(text);
        case 'i' -> Integer.valueOf(text);
        case 'y' -> LocalDate.parse(text);
        case 't' -> LocalTime.parse(text);
        case 'T' -> LocalDateTime.parse(text);
        case 'Z' -> Instant.parse(text);
        default -> text;
      };
    } catch (NumberFormatException | DateTimeException e) {
      // The parser's message would quote the other machine's text.
      throw new IllegalArgumentException("a number or a time cannot be read");
    }
  }

  private String readText() {
    return counted(Character.BYTES).asCharBuffer().toString();
  }
}
