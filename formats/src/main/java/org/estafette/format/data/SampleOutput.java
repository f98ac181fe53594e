package org.estafette.format.data;

import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.List;
import java.util.Map;
import org.estafette.algorithm.data.TokenArray;
import org.jspecify.annotations.Nullable;

/** Writes the values of a {@link SampleFile}, which {@link SampleInput} reads. */
final class SampleOutput extends DataOutputStream {
  static final int CHUNK = 1 << 16;

  SampleOutput(OutputStream out) {
    super(new BufferedOutputStream(out, CHUNK));
  }

  /** Writes tokens in the layout of a {@link TokenArray}, so that the reader can map them. */
  void writeTokens(TokenArray tokens, int vocabulary) throws IOException {
    writeLong(tokens.length());
    for (long at = 0; at < tokens.length(); at += CHUNK) {
      int[] chunk = new int[(int) Math.min(CHUNK, tokens.length() - at)];
      tokens.copy(at, chunk.length, chunk, 0);
      writeLittleEndian(chunk, TokenArray.width(vocabulary));
    }
  }

  /**
   * @param width the bytes of each number, none of which is negative
   */
  void writeInts(int[] values, int width) throws IOException {
    writeInt(values.length);
    writeByte(width);
    writeLittleEndian(values, width);
  }

  private void writeLittleEndian(int[] values, int width) throws IOException {
    byte[] bytes = new byte[values.length * width];
    for (int i = 0; i < values.length; i++) {
      for (int b = 0; b < width; b++) {
        bytes[i * width + b] = (byte) (values[i] >>> (Byte.SIZE * b));
      }
    }
    write(bytes);
  }

  void writeLongs(long[] values) throws IOException {
    writeInt(values.length);
    for (long value : values) {
      writeLong(value);
    }
  }

  void writeFloats(float[] values) throws IOException {
    writeInt(values.length);
    for (float value : values) {
      writeFloat(value);
    }
  }

  /**
   * Writes a value of a record with its type. Other types are written as text, which is how a
   * reward function gets them anyway.
   */
  void writeValue(@Nullable Object value) throws IOException {
    switch (value) {
      case null -> writeByte('0');
      case List<?> list -> {
        writeByte('[');
        writeInt(list.size());
        for (Object each : list) {
          writeValue(each);
        }
      }
      case Map<?, ?> map -> {
        writeByte('{');
        writeInt(map.size());
        for (Map.Entry<?, ?> entry : map.entrySet()) {
          writeText(String.valueOf(entry.getKey()));
          writeValue(entry.getValue());
        }
      }
      case byte[] bytes -> {
        writeByte('b');
        writeInt(bytes.length);
        write(bytes);
      }
      default -> {
        writeByte(typeOf(value));
        writeText(value.toString());
      }
    }
  }

  private static char typeOf(Object value) {
    return switch (value) {
      case Boolean _ -> 'z';
      case Float _ -> 'f';
      case Double _ -> 'd';
      case BigDecimal _ -> 'D';
      case BigInteger _ -> 'I';
      case Long _ -> 'l';
      case Number _ -> 'i';
      case LocalDate _ -> 'y';
      case LocalTime _ -> 't';
      case LocalDateTime _ -> 'T';
      case Instant _ -> 'Z';
      default -> '"';
    };
  }

  /** Writes UTF-16, because UTF-8 cannot hold half a surrogate pair. */
  private void writeText(String text) throws IOException {
    writeInt(text.length());
    writeChars(text);
  }
}
