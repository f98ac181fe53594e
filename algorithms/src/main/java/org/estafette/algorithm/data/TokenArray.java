package org.estafette.algorithm.data;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.estafette.notice.Require;

/**
 * Tokens outside the heap, for example in mapped files: one or more segments that are read as one
 * sequence.
 */
public final class TokenArray {
  private record Part(MemorySegment memory, TokenType type) {}

  /** None of them is empty. */
  private final Part[] parts;

  /** Where each part begins, and the end of the last. */
  private final long[] starts;

  /**
   * Unsigned little-endian numbers.
   *
   * @param width bytes of a token: 1, 2 or 4
   * @throws IllegalArgumentException if a part ends within a token
   */
  public TokenArray(List<MemorySegment> parts, int width) {
    Require.argument(
        width == 1 || width == 2 || width == 4, "width=%s (expected 1, 2 or 4)", width);
    this(parts.stream().map(part -> new Part(part, TokenType.unsigned(width))).toList());
  }

  private TokenArray(List<Part> all) {
    this.parts = all.stream().filter(part -> part.memory().byteSize() > 0).toArray(Part[]::new);
    this.starts = new long[parts.length + 1];
    for (int i = 0; i < parts.length; i++) {
      long bytes = parts[i].memory().byteSize();
      int width = parts[i].type().width();
      if (bytes % width != 0) {
        throw new IllegalArgumentException(
            "bytes=" + bytes + " (expected a multiple of " + width + ", the bytes of a token)");
      }
      starts[i + 1] = starts[i] + bytes / width;
    }
  }

  /**
   * Numbers of any type.
   *
   * @throws IllegalArgumentException if the memory ends within a token
   */
  public static TokenArray of(MemorySegment memory, TokenType type) {
    return new TokenArray(List.of(new Part(memory, type)));
  }

  public static TokenArray concat(List<TokenArray> arrays) {
    return new TokenArray(arrays.stream().flatMap(array -> Arrays.stream(array.parts)).toList());
  }

  /** Bytes per token for a vocabulary of this size. */
  public static int width(int vocabulary) {
    return vocabulary <= 1 << 8 ? 1 : vocabulary <= 1 << 16 ? 2 : 4;
  }

  public long length() {
    return starts[parts.length];
  }

  /** A view of the tokens from … to − 1. */
  public TokenArray slice(long from, long to) {
    Objects.checkFromToIndex(from, to, length());
    List<Part> some = new ArrayList<>();
    for (int i = partAt(from); starts[i] < to; i++) {
      long first = Math.max(from, starts[i]);
      long count = Math.min(to, starts[i + 1]) - first;
      TokenType type = parts[i].type();
      long offset = (first - starts[i]) * type.width();
      some.add(new Part(parts[i].memory().asSlice(offset, count * type.width()), type));
    }
    return new TokenArray(some);
  }

  /** Copies tokens from … from + count − 1 into an array. */
  public void copy(long from, int count, int[] to, int at) {
    for (int part = partAt(from), done = 0; done < count; part++) {
      long first = from + done - starts[part];
      int here = (int) Math.min(count - done, starts[part + 1] - from - done);
      parts[part].type().copy(parts[part].memory(), first, here, to, at + done);
      done += here;
    }
  }

  private int partAt(long index) {
    int found = Arrays.binarySearch(starts, index);
    return found >= 0 ? found : -found - 2;
  }
}
