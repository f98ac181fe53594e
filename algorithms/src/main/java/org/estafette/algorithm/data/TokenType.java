package org.estafette.algorithm.data;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import org.estafette.notice.Require;

/**
 * The integer type in which tokens are stored.
 *
 * @param width bytes of a token: 1, 2, 4 or 8
 */
public record TokenType(int width, boolean signed, ByteOrder order) {
  private static final ValueLayout.OfShort SHORT =
      ValueLayout.JAVA_SHORT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
  private static final ValueLayout.OfInt INT =
      ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
  private static final ValueLayout.OfLong LONG =
      ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

  public TokenType {
    Require.argument(
        width == 1 || width == 2 || width == 4 || width == 8,
        "width=%s (expected 1, 2, 4 or 8)",
        width);
  }

  public static TokenType unsigned(int width) {
    return new TokenType(width, false, ByteOrder.LITTLE_ENDIAN);
  }

  public static TokenType signed(int width) {
    return new TokenType(width, true, ByteOrder.LITTLE_ENDIAN);
  }

  /** The number at an index, which counts tokens. */
  public long get(MemorySegment memory, long index) {
    long bits =
        switch (width) {
          case 1 -> memory.get(ValueLayout.JAVA_BYTE, index);
          case 2 -> memory.get(SHORT, 2 * index);
          case 4 -> memory.get(INT, 4 * index);
          default -> memory.get(LONG, 8 * index);
        };
    int unused = Long.SIZE - Byte.SIZE * width;
    long high = order == ByteOrder.LITTLE_ENDIAN ? bits << unused : Long.reverseBytes(bits);
    return signed ? high >> unused : high >>> unused;
  }

  /** Copies tokens into an array. A number that is too large for it becomes negative. */
  void copy(MemorySegment memory, long from, int count, int[] to, int at) {
    boolean little = order == ByteOrder.LITTLE_ENDIAN;
    if (little && width == 4) {
      MemorySegment.copy(memory, INT, 4 * from, to, at, count);
    } else if (little && width == 2 && !signed) {
      for (int i = 0; i < count; i++) {
        to[at + i] = memory.get(SHORT, 2 * (from + i)) & 0xFFFF;
      }
    } else {
      for (int i = 0; i < count; i++) {
        long token = get(memory, from + i);
        to[at + i] = token == (int) token ? (int) token : -1;
      }
    }
  }
}
