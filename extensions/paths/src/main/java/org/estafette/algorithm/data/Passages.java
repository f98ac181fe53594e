package org.estafette.algorithm.data;

import java.util.Arrays;
import java.util.stream.LongStream;

/** A text cut into its documents, and long documents into passages of equal length. */
final class Passages {
  private static final int CHUNK = 1 << 14;

  /** Copies tokens of a text. */
  @FunctionalInterface
  interface Text {
    void copy(long from, int count, int[] into, int at);
  }

  private final Text text;

  /** The offset of each passage, followed by the end of the last one. */
  private final long[] starts;

  /**
   * @param end the token that ends a document; −1 if there is none
   * @param longest tokens of a passage
   */
  Passages(Text text, long length, int end, int longest) {
    this.text = text;
    LongStream.Builder found = LongStream.builder().add(0);
    int[] chunk = new int[CHUNK];
    long start = 0;
    for (long from = 0; from < length; from += CHUNK) {
      int count = (int) Math.min(CHUNK, length - from);
      text.copy(from, count, chunk, 0);
      for (int i = 0; i < count; i++) {
        long next = from + i + 1;
        // Some tokenizers also begin a document with the token that ends one.
        boolean ends = chunk[i] == end && next - start > 1;
        if (ends || next - start == longest || next == length) {
          found.add(next);
          start = next;
        }
      }
    }
    this.starts = found.build().toArray();
  }

  int count() {
    return starts.length - 1;
  }

  long start(int passage) {
    return starts[passage];
  }

  int length(int passage) {
    return (int) (starts[passage + 1] - starts[passage]);
  }

  int at(long position) {
    int found = Arrays.binarySearch(starts, position);
    return found >= 0 ? found : -found - 2;
  }

  /** A passage's first tokens, up to {@link Documents#BEGINNING}. */
  int[] beginning(int passage) {
    int[] tokens = new int[Math.min(Documents.BEGINNING, length(passage))];
    text.copy(starts[passage], tokens.length, tokens, 0);
    return tokens;
  }
}
