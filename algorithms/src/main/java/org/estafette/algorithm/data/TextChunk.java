package org.estafette.algorithm.data;

import java.util.List;
import org.estafette.notice.Texts;

/**
 * A part of a document: the unit that is assigned to a shard.
 *
 * @param to one past the last byte
 * @param last whether the document ends here
 */
record TextChunk(Document document, int from, int to, boolean last) {
  /** How many bytes past a desired cut to search for a line end. */
  private static final int LINE_SEARCH = 4096;

  int size() {
    return to - from;
  }

  /** Cuts a document's bytes from … to into pieces of about {@code size} bytes, at line ends. */
  static void cut(Document document, int from, int to, int size, List<TextChunk> into) {
    int start = from;
    while (start < to) {
      int end = to;
      if (to - start > size + size / 2) {
        end = lineStart(document.bytes(), start + size, to);
      }
      into.add(new TextChunk(document, start, end, end == document.size()));
      start = end;
    }
  }

  /** The first line start at or after {@code wanted}; {@code wanted} if none is near. */
  static int lineStart(byte[] bytes, int wanted, int to) {
    for (int i = wanted; i <= to && i - wanted <= LINE_SEARCH; i++) {
      if (i > 0 && bytes[i - 1] == '\n') {
        return i;
      }
    }
    return wanted;
  }

  /**
   * Concatenates the pieces, with a separator after each that ends its document.
   *
   * @throws IllegalArgumentException if they are too long for one array
   */
  static byte[] join(List<TextChunk> pieces, byte separator) {
    long length = 0;
    for (TextChunk piece : pieces) {
      length += piece.size() + (piece.last() ? 1 : 0);
    }
    if (length > Integer.MAX_VALUE - 8) {
      throw new IllegalArgumentException(
          Texts.format(
              "a shard would have %s bytes (expected at most %s): use more shards or less text",
              length, Integer.MAX_VALUE - 8));
    }
    byte[] joined = new byte[(int) length];
    int end = 0;
    for (TextChunk piece : pieces) {
      System.arraycopy(piece.document().bytes(), piece.from(), joined, end, piece.size());
      end += piece.size();
      if (piece.last()) {
        joined[end++] = separator;
      }
    }
    return joined;
  }
}
