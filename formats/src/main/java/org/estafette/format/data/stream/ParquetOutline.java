package org.estafette.format.data.stream;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.estafette.notice.Require;

/**
 * Where the footer of a Parquet file describes the row groups of each piece. A footer may have
 * megabytes; with its outline, a piece needs only its own part. Footers are in Thrift's compact
 * protocol, and their fourth field lists the row groups.
 */
final class ParquetOutline {
  private static final int ROW_GROUPS = 4;
  private static final int MAX_DEPTH = 32;

  private static final int TRUE = 1;
  private static final int FALSE = 2;
  private static final int BYTE = 3;
  private static final int SHORT = 4;
  private static final int INT = 5;
  private static final int LONG = 6;
  private static final int DOUBLE = 7;
  private static final int BINARY = 8;
  private static final int LIST = 9;
  private static final int SET = 10;
  private static final int MAP = 11;
  private static final int STRUCT = 12;

  /** This value in place of a list's size says that the size follows. */
  private static final int MANY = 15;

  /** The footer up to the list of row groups, with the schema. */
  private final byte[] head;

  private final int groups;

  /** Where each piece begins in the footer, and then where the last ends. */
  private final int[] starts;

  /**
   * @param pieces so many equal shares are made of the row groups
   * @throws IOException if it is no footer
   */
  ParquetOutline(byte[] footer, int pieces) throws IOException {
    ByteBuffer in = ByteBuffer.wrap(footer);
    try {
      for (int field = 0; ; ) {
        int header = Byte.toUnsignedInt(in.get());
        field = header >> 4 == 0 ? (int) (number(in) >> 1) : field + (header >> 4);
        if (field == ROW_GROUPS) {
          break;
        }
        skipField(in, header & 15, 0);
      }
      this.head = Arrays.copyOf(footer, in.position());
      this.groups = size(in, Byte.toUnsignedInt(in.get()));
      this.starts = new int[pieces + 1];
      for (int piece = 0, group = 0; piece <= pieces; piece++) {
        for (; group < firstGroup(piece); group++) {
          skip(in, STRUCT, 0);
        }
        starts[piece] = in.position();
      }
    } catch (RuntimeException e) {
      throw new IOException("its footer cannot be read", e);
    }
  }

  private int firstGroup(int piece) {
    return (int) ((long) groups * piece / (starts.length - 1));
  }

  /** Where the part of a piece begins in the footer, and that of the piece before it ends. */
  int start(int piece) {
    return starts[piece];
  }

  /**
   * The footer of a file with only the row groups of one piece. It lacks the optional fields that
   * follow them, such as the name of the writer.
   */
  byte[] footerOf(int piece, byte[] part) {
    ByteArrayOutputStream footer = new ByteArrayOutputStream();
    footer.writeBytes(head);
    footer.write(MANY << 4 | STRUCT);
    int count = firstGroup(piece + 1) - firstGroup(piece);
    for (; count >= 0x80; count >>= 7) {
      footer.write(count | 0x80);
    }
    footer.write(count);
    footer.writeBytes(part);
    footer.write(0);
    return footer.toByteArray();
  }

  /** A field has its truth value in its type, whereas that of an element takes a byte. */
  private static void skipField(ByteBuffer in, int type, int depth) {
    if (type != TRUE && type != FALSE) {
      skip(in, type, depth);
    }
  }

  private static void skip(ByteBuffer in, int type, int depth) {
    Require.argument(depth <= MAX_DEPTH, "nested too deeply");
    switch (type) {
      case TRUE, FALSE, BYTE -> in.get();
      case SHORT, INT, LONG -> number(in);
      case DOUBLE -> in.getDouble();
      case BINARY -> {
        int length = count(in);
        in.position(in.position() + length);
      }
      case LIST, SET -> {
        int header = Byte.toUnsignedInt(in.get());
        for (int left = size(in, header); left > 0; left--) {
          skip(in, header & 15, depth + 1);
        }
      }
      case MAP -> {
        int left = count(in);
        for (int types = left == 0 ? 0 : Byte.toUnsignedInt(in.get()); left > 0; left--) {
          skip(in, types >> 4, depth + 1);
          skip(in, types & 15, depth + 1);
        }
      }
      case STRUCT -> {
        for (int header = in.get(); header != 0; header = in.get()) {
          if (header >> 4 == 0) {
            number(in);
          }
          skipField(in, header & 15, depth + 1);
        }
      }
      default -> throw new IllegalArgumentException("type " + type);
    }
  }

  private static int size(ByteBuffer in, int header) {
    return header >> 4 == MANY ? count(in) : header >> 4;
  }

  /** A number of bytes or elements, which must all be there. */
  private static int count(ByteBuffer in) {
    long count = number(in);
    Require.argument(count >= 0 && count <= in.remaining(), "size %s", count);
    return (int) count;
  }

  /** Seven bits a byte, the lowest first. */
  private static long number(ByteBuffer in) {
    long number = 0;
    for (int shift = 0; ; shift += 7) {
      byte next = in.get();
      number |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return number;
      }
    }
  }
}
