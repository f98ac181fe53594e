package org.estafette.memory;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;
import org.estafette.notice.Require;
import org.estafette.notice.Texts;

/**
 * A {@link Coverage} in few bytes. Equally long ranges at equal distances become one triple of gap,
 * length and count. The triples are deflated, because they repeat from layer to layer.
 */
public final class CoverageBytes {
  /** The most bytes of a coverage, which must fit into the head of a push. */
  public static final int MAX_BYTES = 640;

  private static final int MAX_RANGES = 1 << 20;
  private static final int MAX_TRIPLE_BYTES = 1 << 16;

  /** The bits of a number: no gap or length needs so many, and no sum of such numbers overflows. */
  private static final int MAX_BITS = 42;

  private CoverageBytes() {}

  /**
   * The bytes of a coverage other than {@link Coverage#ALL}.
   *
   * @throws IllegalArgumentException if it is too irregular for {@link #MAX_BYTES}
   */
  public static byte[] write(Coverage coverage) {
    ByteArrayOutputStream triples = new ByteArrayOutputStream();
    int r = 0;
    while (r < coverage.ranges()) {
      int first = r++;
      while (r < coverage.ranges()
          && gap(coverage, r) == gap(coverage, first)
          && length(coverage, r) == length(coverage, first)) {
        r++;
      }
      number(triples, gap(coverage, first));
      number(triples, length(coverage, first));
      number(triples, r - first);
    }
    try (Deflater deflater = new Deflater(Deflater.BEST_COMPRESSION, true)) {
      deflater.setInput(triples.toByteArray());
      deflater.finish();
      ByteBuffer bytes = ByteBuffer.allocate(MAX_BYTES);
      deflater.deflate(bytes);
      if (!deflater.finished() || r > MAX_RANGES || triples.size() > MAX_TRIPLE_BYTES) {
        throw new IllegalArgumentException(
            Texts.format(
                "a coverage of %s is too irregular to travel with a push (expected at most %s"
                    + " ranges that %s bytes describe): let a worker train parameters that lie next"
                    + " to each other",
                coverage, MAX_RANGES, MAX_BYTES));
      }
      return Arrays.copyOf(bytes.array(), bytes.position());
    }
  }

  /**
   * The reverse of {@link #write}.
   *
   * @throws IllegalArgumentException if the bytes are damaged or describe too many ranges
   */
  public static Coverage read(byte[] bytes) {
    ByteBuffer triples = ByteBuffer.allocate(MAX_TRIPLE_BYTES + 1);
    try (Inflater inflater = new Inflater(true)) {
      inflater.setInput(bytes);
      inflater.inflate(triples);
      Require.argument(inflater.finished(), "the coverage is truncated or too long");
      return ranges(triples.flip());
    } catch (DataFormatException | BufferUnderflowException e) {
      throw new IllegalArgumentException("the coverage is damaged", e);
    }
  }

  private static Coverage ranges(ByteBuffer triples) {
    Coverage.Builder coverage = Coverage.builder();
    long end = 0;
    long ranges = 0;
    while (triples.hasRemaining()) {
      long gap = number(triples);
      long length = number(triples);
      long count = number(triples);
      ranges += count;
      if (ranges > MAX_RANGES) {
        throw new IllegalArgumentException(
            "a coverage of " + ranges + " ranges (expected at most " + MAX_RANGES + ")");
      }
      coverage.block(end + gap, count, length, gap + length);
      end += count * (gap + length);
    }
    return coverage.build();
  }

  private static long gap(Coverage coverage, int range) {
    return coverage.from(range) - (range == 0 ? 0 : coverage.to(range - 1));
  }

  private static long length(Coverage coverage, int range) {
    return coverage.to(range) - coverage.from(range);
  }

  /** Writes seven bits per byte, the lowest first. */
  private static void number(ByteArrayOutputStream out, long value) {
    long rest = value;
    for (; rest >= 0x80; rest >>= 7) {
      out.write((int) (rest | 0x80));
    }
    out.write((int) rest);
  }

  private static long number(ByteBuffer in) {
    long value = 0;
    for (int shift = 0; shift < MAX_BITS; shift += 7) {
      byte next = in.get();
      value |= (next & 0x7FL) << shift;
      if (next >= 0) {
        return value;
      }
    }
    throw new IllegalArgumentException("a number of the coverage exceeds " + MAX_BITS + " bits");
  }
}
