package org.estafette.device.cuda;

import java.util.Arrays;

/**
 * Tracks in which formats the elements of an arena are valid: as float32, as bfloat16 in the
 * arena's second part, or both. An operation requests the format that it reads, which converts
 * elements if necessary, and reports the format that it wrote, which invalidates the other one.
 * This makes mixed precision transparent to models, and no element is converted twice.
 *
 * <p>The arena is split into ranges at the boundaries of the operands. A write joins the ranges
 * that it covers, so they stay few even if the operands' lengths change with every step. Even
 * reading splits ranges, and threads may read the same arena, as with the norms of a frozen base.
 */
final class ArenaFormats {
  static final int FLOAT32 = 1;
  static final int BFLOAT16 = 2;

  private final long length;
  private long[] starts = new long[64];
  private byte[] valid = new byte[64];
  private int count = 1;

  /** For an arena of zeros, which are valid in both formats. */
  ArenaFormats(long length) {
    this.length = length;
    valid[0] = FLOAT32 | BFLOAT16;
  }

  /** Converts the elements {@code from} … {@code to − 1} to the requested format. */
  interface Conversion {
    void convert(long from, long to);
  }

  /** Reports that the elements {@code from} … {@code to − 1} were written in these formats. */
  synchronized void wrote(long from, long to, int formats) {
    if (from == to) {
      return;
    }
    int first = split(from);
    int end = split(to);
    valid[first] = (byte) formats;
    if (end > first + 1) {
      System.arraycopy(starts, end, starts, first + 1, count - end);
      System.arraycopy(valid, end, valid, first + 1, count - end);
      count -= end - first - 1;
    }
  }

  synchronized int ranges() {
    return count;
  }

  /** Ensures that the elements {@code from} … {@code to − 1} are valid in a format. */
  synchronized void ensure(long from, long to, int format, Conversion conversion) {
    if (from == to) {
      return;
    }
    int first = split(from);
    int end = split(to);
    for (int i = first; i < end; i++) {
      if ((valid[i] & format) == 0) {
        int last = i;
        while (last + 1 < end && (valid[last + 1] & format) == 0) {
          last++;
        }
        conversion.convert(starts[i], last + 1 < count ? starts[last + 1] : length);
        while (i <= last) {
          valid[i++] |= (byte) format;
        }
      }
    }
  }

  /** Index of the range that starts at {@code position}, splitting a range if necessary. */
  private int split(long position) {
    if (position == length) {
      return count;
    }
    int i = Arrays.binarySearch(starts, 0, count, position);
    if (i >= 0) {
      return i;
    }
    int to = -i - 1;
    if (count == starts.length) {
      starts = Arrays.copyOf(starts, 2 * count);
      valid = Arrays.copyOf(valid, 2 * count);
    }
    System.arraycopy(starts, to, starts, to + 1, count - to);
    System.arraycopy(valid, to, valid, to + 1, count - to);
    starts[to] = position;
    valid[to] = valid[to - 1];
    count++;
    return to;
  }
}
