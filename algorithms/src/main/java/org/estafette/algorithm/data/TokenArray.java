package org.estafette.algorithm.data;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.List;

/**
 * Tokens outside the heap, for example in a mapped file: unsigned little-endian numbers, in one or
 * more segments that are read as one sequence.
 */
public final class TokenArray {
  private static final ValueLayout.OfShort SHORT =
      ValueLayout.JAVA_SHORT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
  private static final ValueLayout.OfInt INT =
      ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

  private final MemorySegment[] parts;

  /** Where each part begins, and the end of the last. */
  private final long[] starts;

  private final int width;

  /**
   * @param width bytes of a token: 1, 2 or 4
   * @throws IllegalArgumentException if a part ends within a token
   */
  public TokenArray(List<MemorySegment> parts, int width) {
    if (width != 1 && width != 2 && width != 4) {
      throw new IllegalArgumentException("width=" + width + " (expected 1, 2 or 4)");
    }
    this.parts = parts.toArray(MemorySegment[]::new);
    this.starts = new long[parts.size() + 1];
    this.width = width;
    for (int i = 0; i < parts.size(); i++) {
      long bytes = parts.get(i).byteSize();
      if (bytes % width != 0) {
        throw new IllegalArgumentException(
            "bytes=" + bytes + " (expected a multiple of " + width + ", the bytes of a token)");
      }
      starts[i + 1] = starts[i] + bytes / width;
    }
  }

  /** Bytes per token for a vocabulary of this size. */
  public static int width(int vocabulary) {
    return vocabulary <= 1 << 8 ? 1 : vocabulary <= 1 << 16 ? 2 : 4;
  }

  /** Number of tokens. */
  public long length() {
    return starts[parts.length];
  }

  /** Copies tokens from … from + count − 1 into an array. */
  public void copy(long from, int count, int[] to, int at) {
    int part = 0;
    while (from >= starts[part + 1]) {
      part++;
    }
    for (int done = 0; done < count; part++) {
      long first = from + done - starts[part];
      int here = (int) Math.min(count - done, starts[part + 1] - from - done);
      copy(parts[part], first, here, to, at + done);
      done += here;
    }
  }

  private void copy(MemorySegment part, long from, int count, int[] to, int at) {
    switch (width) {
      case 1 -> {
        for (int i = 0; i < count; i++) {
          to[at + i] = part.get(ValueLayout.JAVA_BYTE, from + i) & 0xFF;
        }
      }
      case 2 -> {
        for (int i = 0; i < count; i++) {
          to[at + i] = part.get(SHORT, 2 * (from + i)) & 0xFFFF;
        }
      }
      default -> MemorySegment.copy(part, INT, 4 * from, to, at, count);
    }
  }
}
