package org.estafette.kernel;

import static org.estafette.kernel.RawMemory.ALL;
import static org.estafette.kernel.RawMemory.get;
import static org.estafette.kernel.RawMemory.set;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import org.estafette.notice.Texts;

/**
 * Compresses a float32 vector about 100-fold: top-k sparsification with error feedback, and two
 * bits for each value, as in SparseLoCo (arXiv 2508.15706).
 *
 * <p>With the error e and a push Δ,
 *
 * <pre>
 * e ← e + Δ
 * s = Q(the k largest |e| of each chunk)
 * e ← e − s,  Δ ← s
 * </pre>
 *
 * Each value is sent as the mean of its {@linkplain Levels bin}. Ties go to the lower index; zeros
 * are never sent.
 *
 * <p>Encoded, a section of at most {@value #SECTION} elements is: the number of values (4 bytes),
 * the parameter r of the Rice code (1), the bins' means (16), and for each value the Rice-coded gap
 * to the previous index and the bin (2 bits). Bits are packed least significant first.
 *
 * <p>Addresses point to float32 elements owned by the caller. Instances are not thread-safe; {@link
 * #decode} is.
 */
public final class TopK {
  /** Elements per chunk; top-k is applied to each chunk. */
  public static final int CHUNK = 4096;

  /** Elements that share their bins and a count. */
  private static final int SECTION = 1 << 14;

  private static final int SECTIONS_PER_PIECE = 4;
  private static final int BINS = 4;
  private static final double BIN_IN_SIGMAS = 1.5;
  private static final int HEADER_BYTES = 5 + 4 * BINS;

  /** How values are put into four bins. */
  public enum Levels {
    /** Split at their mean, and each part at its own: nothing is rounded to almost zero. */
    MEANS,
    /** As published: 1.5σ wide, the third around the mean. */
    SIGMA
  }

  private final boolean vectorized;
  private final int chunk;
  private final int most;
  private final Levels levels;
  private final int[] magnitudes;
  private int[] indices = {};
  private float[] values = {};
  private byte[] bins = {};
  private final float[] means = new float[BINS];
  private final double[] centres = new double[BINS];
  private final int[] members = new int[BINS];
  private int count;

  /** An encoder with its own working arrays for each thread. */
  @SuppressWarnings("ThreadLocalUsage") // They have this instance's settings.
  private final ThreadLocal<TopK> copies;

  /** Bytes of each piece. */
  private long[] written = {};

  /** The previous chunk's threshold: a good first guess for the next one. */
  private int lastThreshold;

  /**
   * Keeps {@code most} of every {@code chunk} elements, at least one of a shorter chunk.
   *
   * @throws IllegalArgumentException unless 1 ≤ most ≤ chunk ≤ {@value #CHUNK}
   */
  public TopK(int chunk, int most, Levels levels) {
    this(chunk, most, levels, BlockQuantizer.VECTORIZED);
  }

  TopK(int chunk, int most, Levels levels, boolean vectorized) {
    if (most < 1 || most > chunk || chunk > CHUNK) {
      throw new IllegalArgumentException(
          Texts.format(
              "most=%d of chunk=%d (expected 1 <= most <= chunk <= %d)", most, chunk, CHUNK));
    }
    this.vectorized = vectorized;
    this.levels = levels;
    this.chunk = chunk;
    this.most = most;
    this.magnitudes = new int[chunk];
    this.copies = ThreadLocal.withInitial(() -> new TopK(chunk, most, levels, vectorized));
  }

  /** Elements of a whole chunk. */
  public int chunk() {
    return chunk;
  }

  /** Number of elements kept from a chunk of n. */
  public int most(int n) {
    return Math.max(1, (int) Math.round((double) most * n / chunk));
  }

  /** Maximum bytes that {@link #encode} writes for {@code length} elements. */
  public long maxBytes(long length) {
    long bytes = 0;
    for (long from = 0; from < length; from += section()) {
      int n = (int) Math.min(section(), length - from);
      long values = (long) (n / chunk) * most + (n % chunk == 0 ? 0 : most(n % chunk));
      bytes += HEADER_BYTES + (values * (rice(n, values) + 7) + 7) / 8;
    }
    return bytes;
  }

  /** Elements of a whole section: a vector can be encoded in pieces of whole sections. */
  public int section() {
    return SECTION / chunk * chunk;
  }

  /** The parameter for distances of n / values on average: ⌊log₂(ln 2 · mean)⌋. */
  private static int rice(int n, long values) {
    int half = (int) (0.69 * n / Math.max(1, values));
    return half <= 1 ? 0 : 31 - Integer.numberOfLeadingZeros(half);
  }

  /**
   * Encodes a vector with error feedback.
   *
   * @param error e, updated; 0 to encode {@code x} alone
   * @param x Δ, replaced by what {@link #decode} will return
   * @param to {@link #maxBytes} bytes
   * @return bytes written
   */
  public long encode(long error, long x, long length, long to) {
    int grain = SECTIONS_PER_PIECE * section();
    if (length <= grain) {
      return encodeSections(error, x, length, to);
    }
    // The size of a piece is not known in advance, so each gets the most that it can need, and the
    // gaps are closed afterwards.
    int pieces = Math.toIntExact(Math.ceilDiv(length, grain));
    if (written.length < pieces) {
      written = new long[pieces];
    }
    long room = maxBytes(grain);
    KernelCall.over(length, 1, grain)
        .split(error, error == 0 ? 0 : 1)
        .split(x)
        .with(to)
        .with(room)
        .run(this, TopK::encodePiece);
    long bytes = 0;
    for (int i = 0; i < pieces; i++) {
      MemorySegment.copy(ALL, to + i * room, ALL, to + bytes, written[i]);
      bytes += written[i];
    }
    return bytes;
  }

  private void encodePiece(Piece p) {
    int index = (int) (p.from() / ((long) SECTIONS_PER_PIECE * section()));
    long error = p.address();
    long x = p.address();
    long to = p.address() + index * p.longValue();
    written[index] = copies.get().encodeSections(error, x, p.size(), to);
  }

  private long encodeSections(long error, long x, long length, long to) {
    long at = to;
    for (long from = 0; from < length; from += section()) {
      int n = (int) Math.min(section(), length - from);
      long e = error == 0 ? 0 : error + 4 * from;
      choose(e, x + 4 * from, n);
      quantize();
      at += write(at, n);
      for (int j = 0; j < count; j++) {
        long index = 4L * indices[j];
        float sent = means[bins[j]];
        set(x + 4 * from + index, sent);
        if (error != 0) {
          set(e + index, get(e + index) - sent);
        }
      }
    }
    return at - to;
  }

  /**
   * Encodes elements that a GPU has chosen, and replaces their values by what {@link #decode} will
   * return.
   *
   * @param chosen for each chunk {@code most(chunk())} pairs of an index into the vector, or −1 for
   *     none, and the bits of a value; sorted by index
   * @return bytes written
   */
  public long encodeChosen(int[] chosen, int length, long to) {
    long at = to;
    for (int from = 0; from < length; from += section()) {
      int n = Math.min(section(), length - from);
      int first = from / chunk * most;
      int end = first + Math.ceilDiv(n, chunk) * most;
      reserve(end - first);
      count = 0;
      for (int i = first; i < end; i++) {
        if (chosen[2 * i] >= 0) {
          indices[count] = chosen[2 * i] - from;
          values[count++] = Float.intBitsToFloat(chosen[2 * i + 1]);
        }
      }
      quantize();
      at += write(at, n);
      int next = 0;
      for (int i = first; i < end; i++) {
        if (chosen[2 * i] >= 0) {
          chosen[2 * i + 1] = Float.floatToRawIntBits(means[bins[next++]]);
        }
      }
    }
    return at - to;
  }

  /** Finds the indices and values of the largest elements; leaves zeros in {@code x}. */
  private void choose(long error, long x, int length) {
    count = 0;
    for (int from = 0; from < length; from += chunk) {
      int n = Math.min(chunk, length - from);
      reserve(count + most(n));
      long e = error == 0 ? x + 4L * from : error + 4L * from;
      int largest = measure(e, error == 0 ? 0 : x + 4L * from, n);
      if (largest > 0) {
        choose(e, n, from, largest);
      }
      if (error == 0) {
        OuterKernels.best().fill(e, n, 0);
      }
    }
  }

  private void reserve(int size) {
    if (indices.length < size) {
      int capacity = Math.max(size, 2 * indices.length);
      indices = Arrays.copyOf(indices, capacity);
      values = Arrays.copyOf(values, capacity);
      bins = Arrays.copyOf(bins, capacity);
    }
  }

  /**
   * Fills {@link #magnitudes} with the bits of |x|, which sort like the values; returns the
   * largest.
   *
   * @param push is first added to x and cleared, unless the address is 0
   */
  private int measure(long x, long push, int n) {
    int largest = 0;
    int done = 0;
    if (vectorized) {
      done = n & -16;
      largest = TopKVector.measure(x, push, done, magnitudes);
    }
    for (int i = done; i < n; i++) {
      if (push != 0) {
        set(x + 4L * i, get(x + 4L * i) + get(push + 4L * i));
        set(push + 4L * i, 0);
      }
      int m = ALL.get(ValueLayout.JAVA_INT, x + 4L * i) & 0x7fffffff;
      magnitudes[i] = m;
      largest = Math.max(largest, m);
    }
    return largest;
  }

  private void choose(long x, int n, int from, int largest) {
    int wanted = most(n);
    // count(> low) > wanted >= count(> high)
    int low = 0;
    int high = largest;
    int above = above(0, n);
    if (above <= wanted) {
      high = 0;
    } else {
      above = 0;
      long guess =
          lastThreshold > 0 && lastThreshold < largest ? lastThreshold : largest - (1 << 24);
      int step = 1 << 17;
      boolean bracketed = false;
      while (above != wanted && high - low > 1) {
        int mid = Math.clamp(guess, low + 1, high - 1);
        int found = above(mid, n);
        if (found > wanted) {
          bracketed |= high < largest;
          low = mid;
          guess = bracketed ? low + (high - low) / 2 : (long) mid + step;
        } else {
          bracketed |= low > 0;
          high = mid;
          above = found;
          guess = bracketed ? low + (high - low) / 2 : mid - step;
        }
        step = Math.min(4 * step, 1 << 26);
      }
      lastThreshold = high;
    }
    take(x, n, from, high, wanted - above);
  }

  private int above(int limit, int n) {
    int found = 0;
    int done = 0;
    if (vectorized) {
      done = n & -16;
      found = TopKVector.above(magnitudes, done, limit);
    }
    for (int i = done; i < n; i++) {
      found += magnitudes[i] > limit ? 1 : 0;
    }
    return found;
  }

  /** Takes the elements above the limit, and the first {@code equal} of those that equal it. */
  private void take(long x, int n, int from, int limit, int equal) {
    int ties = limit == 0 ? 0 : equal;
    int before = count;
    if (vectorized && ties == 0) {
      count = TopKVector.above(magnitudes, n & -16, limit, from, indices, count);
      for (int i = n & -16; i < n; i++) {
        if (magnitudes[i] > limit) {
          indices[count++] = from + i;
        }
      }
    } else {
      for (int i = 0; i < n; i++) {
        if (magnitudes[i] > limit || magnitudes[i] == limit && ties-- > 0) {
          indices[count++] = from + i;
        }
      }
    }
    for (int j = before; j < count; j++) {
      values[j] = get(x + 4L * (indices[j] - from));
    }
  }

  private void quantize() {
    double sum = 0;
    for (int j = 0; j < count; j++) {
      sum += values[j];
    }
    double all = sum / Math.max(1, count);
    if (levels == Levels.SIGMA) {
      double squares = 0;
      for (int j = 0; j < count; j++) {
        squares += (values[j] - all) * (values[j] - all);
      }
      double width = count < 2 ? 0 : BIN_IN_SIGMAS * Math.sqrt(squares / (count - 1));
      double inverse = width > 0 ? 1 / width : 0;
      for (int j = 0; j < count; j++) {
        bins[j] = (byte) Math.clamp(Math.rint((values[j] - all) * inverse) + BINS / 2, 0, BINS - 1);
      }
    } else {
      for (int j = 0; j < count; j++) {
        bins[j] = (byte) (2 * atLeast(values[j], all));
      }
      average(all);
      for (int j = 0; j < count; j++) {
        bins[j] += (byte) atLeast(values[j], centres[bins[j]]);
      }
    }
    average(all);
    for (int bin = 0; bin < BINS; bin++) {
      means[bin] = (float) centres[bin];
    }
  }

  /** 1 if the value is at least the limit, else 0. A branch would be mispredicted half the time. */
  private static int atLeast(double value, double limit) {
    return (int) (~Double.doubleToRawLongBits(value - limit) >>> 63);
  }

  /** Sets the centre of each bin to the mean of its values. */
  private void average(double fallback) {
    Arrays.fill(centres, 0);
    Arrays.fill(members, 0);
    for (int j = 0; j < count; j++) {
      centres[bins[j]] += values[j];
      members[bins[j]]++;
    }
    for (int bin = 0; bin < BINS; bin++) {
      centres[bin] = members[bin] == 0 ? fallback : centres[bin] / members[bin];
    }
  }

  private long write(long to, int n) {
    int r = rice(n, count);
    ALL.set(ValueLayout.JAVA_INT_UNALIGNED, to, count);
    ALL.set(ValueLayout.JAVA_BYTE, to + 4, (byte) r);
    for (int bin = 0; bin < BINS; bin++) {
      ALL.set(ValueLayout.JAVA_FLOAT_UNALIGNED, to + 5 + 4L * bin, count == 0 ? 0 : means[bin]);
    }
    long at = to + HEADER_BYTES;
    long bits = 0;
    int filled = 0;
    int next = 0;
    for (int j = 0; j < count; j++) {
      int distance = indices[j] - next;
      next = indices[j] + 1;
      filled += distance >>> r;
      while (filled >= 32) {
        ALL.set(ValueLayout.JAVA_INT_UNALIGNED, at, (int) bits);
        at += 4;
        bits = 0;
        filled -= 32;
      }
      long rest = 1 | (distance & (1L << r) - 1) << 1 | (long) bins[j] << r + 1;
      bits |= rest << filled;
      filled += r + 3;
      if (filled >= 32) {
        ALL.set(ValueLayout.JAVA_INT_UNALIGNED, at, (int) bits);
        at += 4;
        bits >>>= 32;
        filled -= 32;
      }
    }
    while (filled > 0) {
      ALL.set(ValueLayout.JAVA_BYTE, at++, (byte) bits);
      bits >>>= 8;
      filled -= 8;
    }
    return at - to;
  }

  /**
   * Decodes a vector that {@link #encode} has written.
   *
   * @param from the encoded vector, possibly followed by other bytes
   * @param x the output, initially zero
   * @return bytes read
   * @throws IllegalArgumentException if the input is invalid; {@code x} may be partly written
   * @throws IndexOutOfBoundsException if the input is truncated
   */
  public static long decode(MemorySegment from, int chunk, long x, long length) {
    int section = SECTION / chunk * chunk;
    long at = 0;
    for (long done = 0; done < length; done += section) {
      at += decode(from.asSlice(at), x + 4 * done, (int) Math.min(section, length - done));
    }
    return at;
  }

  private static long decode(MemorySegment from, long x, int n) {
    int count = from.get(ValueLayout.JAVA_INT_UNALIGNED, 0);
    int r = from.get(ValueLayout.JAVA_BYTE, 4);
    if (count < 0 || count > n || r < 0 || r > 30) {
      throw new IllegalArgumentException(
          Texts.format(
              "values=%d of %d in a Rice code with r=%d (expected 0 … %d, 0 … 30)",
              count, n, r, n));
    }
    long at = HEADER_BYTES;
    long bits = 0;
    int held = 0;
    long index = -1;
    for (int j = 0; j < count; j++) {
      long distance = 0;
      while (bits == 0) {
        distance += held;
        bits = from.get(ValueLayout.JAVA_BYTE, at++) & 255;
        held = 8;
      }
      int zeros = Long.numberOfTrailingZeros(bits);
      distance += zeros;
      bits >>>= zeros + 1;
      held -= zeros + 1;
      while (held < r + 2) {
        bits |= (from.get(ValueLayout.JAVA_BYTE, at++) & 255L) << held;
        held += 8;
      }
      index += 1 + (distance << r) + (bits & (1L << r) - 1);
      if (index >= n) {
        throw new IllegalArgumentException("index=" + index + " (expected < " + n + ")");
      }
      int bin = (int) (bits >>> r) & BINS - 1;
      set(x + 4 * index, from.get(ValueLayout.JAVA_FLOAT_UNALIGNED, 5 + 4 * bin));
      bits >>>= r + 2;
      held -= r + 2;
    }
    return at;
  }
}
