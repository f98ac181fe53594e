package org.estafette.kernel;

import static org.estafette.kernel.RawMemory.ALL;
import static org.estafette.kernel.RawMemory.get;
import static org.estafette.kernel.RawMemory.set;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.ref.Reference;

/**
 * Quantizes float32 vectors to one or two bits per element, with error feedback.
 *
 * <p>Each block of {@value #BLOCK} elements is split at its mean, for two bits each part again at
 * its own mean, and every element becomes the mean of its part: BinGrad-b (arXiv 2002.11082),
 * applied once or twice. This keeps the block's mean and is a projection, so the error's norm never
 * exceeds the vector's. With the error e and a push Δ,
 *
 * <pre>
 * e ← e + Δ,  Δ ← Q(e),  e ← e − Δ
 * </pre>
 *
 * <p>Encoded, a block is the means of its 2 or 4 parts, in ascending order, then for each split a
 * bit for each element: whether it is in the upper part. Bits are packed least significant first.
 *
 * <p>Addresses point to float32 elements owned by the caller. Thread-safe; long vectors are shared
 * among the {@link ComputeThreads}.
 */
public final class BinQuantizer implements Quantizer {
  /** Elements that share their levels. */
  public static final int BLOCK = 2048;

  /**
   * Partial sums, so that vectors of 4, 8 and 16 lanes add in the same order as the scalar loop.
   */
  static final int SUMS = 16;

  private static final BinQuantizer ONE = new BinQuantizer(1, BlockQuantizer.VECTORIZED);
  private static final BinQuantizer TWO = new BinQuantizer(2, BlockQuantizer.VECTORIZED);

  private final int bits;
  private final boolean vectorized;

  /**
   * The quantizer for a bit width.
   *
   * @throws IllegalArgumentException unless it is 1 or 2
   */
  public static BinQuantizer of(int bits) {
    return switch (bits) {
      case 1 -> ONE;
      case 2 -> TWO;
      default -> throw new IllegalArgumentException("bits=" + bits + " (expected 1 or 2)");
    };
  }

  BinQuantizer(int bits, boolean vectorized) {
    this.bits = bits;
    this.vectorized = vectorized;
  }

  @Override
  public long bytes(long length) {
    long rest = length % BLOCK;
    return length / BLOCK * blockBytes(BLOCK) + (rest == 0 ? 0 : blockBytes((int) rest));
  }

  private int blockBytes(int n) {
    return (Float.BYTES << bits) + bits * ((n + 7) / 8);
  }

  /** The parts of a block: where it is split, and their means. */
  private record Parts(float middle, float low, float high, float[] means) {}

  /**
   * Encodes a vector with error feedback.
   *
   * @param error e, updated; 0 to encode {@code x} alone
   * @param x Δ, replaced by what {@link #decode} will return
   * @param to {@link #bytes} bytes
   */
  public void encode(long error, long x, long length, long to) {
    KernelCall.overElements(length)
        .split(error, error == 0 ? 0 : 1)
        .split(x)
        .with(to)
        .run(this, (q, p) -> q.encodeBlocks(p.address(), p.address(), p.size(), q.encoded(p)));
  }

  /** Where a piece begins in the encoded vector that is its next operand. */
  private long encoded(Piece p) {
    return p.address() + bytes(p.from());
  }

  private void encodeBlocks(long error, long x, int length, long to) {
    long at = to;
    for (long from = 0; from < length; from += BLOCK) {
      int n = (int) Math.min(BLOCK, length - from);
      encodeBlock(error == 0 ? 0 : error + 4 * from, x + 4 * from, n, at);
      at += blockBytes(n);
    }
  }

  @Override
  public void encodeBlock(long error, long x, int n, long to) {
    boolean vectors = vectorized && n == BLOCK;
    long e = error == 0 ? x : error;
    if (error != 0) {
      OuterKernels.best().axpy(error, x, n, 1);
    }
    Parts parts = parts(e, n, vectors);
    float[] means = parts.means();
    for (int p = 0; p < means.length; p++) {
      ALL.set(ValueLayout.JAVA_FLOAT_UNALIGNED, to + 4L * p, means[p]);
    }
    long upper = to + 4L * means.length;
    if (vectors) {
      if (bits == 1) {
        BinQuantizerVector.encode(error, x, parts.middle(), means, upper);
      } else {
        BinQuantizerVector.encode(
            error, x, parts.middle(), parts.low(), parts.high(), means, upper);
      }
      return;
    }
    long second = upper + (n + 7) / 8;
    int first8 = 0;
    int second8 = 0;
    for (int i = 0; i < n; i++) {
      float v = get(e + 4L * i);
      int above = v >= parts.middle() ? 1 : 0;
      first8 |= above << (i & 7);
      int part = above;
      if (bits == 2) {
        int again = v >= (above == 1 ? parts.high() : parts.low()) ? 1 : 0;
        second8 |= again << (i & 7);
        part = 2 * above + again;
      }
      if (error != 0) {
        set(e + 4L * i, v - means[part]);
      }
      set(x + 4L * i, means[part]);
      if ((i & 7) == 7 || i == n - 1) {
        ALL.set(ValueLayout.JAVA_BYTE, upper + i / 8, (byte) first8);
        if (bits == 2) {
          ALL.set(ValueLayout.JAVA_BYTE, second + i / 8, (byte) second8);
        }
        first8 = 0;
        second8 = 0;
      }
    }
  }

  private Parts parts(long x, int n, boolean vectors) {
    Above all = above(x, n, Float.NEGATIVE_INFINITY, vectors);
    float middle = mean(all.sum(), n, 0);
    Above upper = above(x, n, middle, vectors);
    float low = mean(all.sum() - upper.sum(), n - upper.count(), middle);
    float high = mean(upper.sum(), upper.count(), middle);
    if (bits == 1) {
      return new Parts(middle, low, high, finite(low, high));
    }
    Above aboveLow = above(x, n, low, vectors);
    Above aboveHigh = above(x, n, high, vectors);
    return new Parts(
        middle,
        low,
        high,
        finite(
            mean(all.sum() - aboveLow.sum(), n - aboveLow.count(), low),
            mean(aboveLow.sum() - upper.sum(), aboveLow.count() - upper.count(), low),
            mean(upper.sum() - aboveHigh.sum(), upper.count() - aboveHigh.count(), high),
            mean(aboveHigh.sum(), aboveHigh.count(), high)));
  }

  private static float mean(double sum, int count, float otherwise) {
    return count == 0 ? otherwise : (float) (sum / count);
  }

  /** Returns zeros if a sum overflows float32, so that the block stays in the error buffer. */
  private static float[] finite(float... means) {
    for (float mean : means) {
      if (!Float.isFinite(mean)) {
        return new float[means.length];
      }
    }
    return means;
  }

  /** Elements at or above a limit. */
  private record Above(double sum, int count) {}

  private static Above above(long x, int n, float limit, boolean vectors) {
    float[] sums = new float[SUMS];
    int count = 0;
    if (vectors) {
      count = BinQuantizerVector.above(x, limit, sums);
    } else {
      for (int i = 0; i < n; i++) {
        float v = get(x + 4L * i);
        boolean above = v >= limit;
        sums[i % SUMS] += above ? v : 0;
        count += above ? 1 : 0;
      }
    }
    double sum = 0;
    for (float part : sums) {
      sum += part;
    }
    return new Above(sum, count);
  }

  /**
   * Decodes a vector.
   *
   * @param from exactly {@link #bytes} bytes, not in {@code x}
   * @throws IllegalArgumentException if the size differs
   */
  public void decode(MemorySegment from, long x, long length) {
    if (from.byteSize() != bytes(length)) {
      throw new IllegalArgumentException(
          "bytes=" + from.byteSize() + " (expected " + bytes(length) + ")");
    }
    KernelCall.overElements(length)
        .with(from.address())
        .split(x)
        .run(this, (q, p) -> q.decodeBlocks(q.encoded(p), p.address(), p.size()));
    Reference.reachabilityFence(from);
  }

  private void decodeBlocks(long from, long x, int length) {
    long at = from;
    for (long done = 0; done < length; done += BLOCK) {
      int n = (int) Math.min(BLOCK, length - done);
      decodeBlock(at, n, x + 4 * done);
      at += blockBytes(n);
    }
  }

  @Override
  public void decodeBlock(long from, int n, long x) {
    if (vectorized && n == BLOCK) {
      BinQuantizerVector.decode(from, bits == 2, x);
      return;
    }
    for (int i = 0; i < n; i++) {
      set(x + 4L * i, value(from, n, i));
    }
  }

  @Override
  public void addBlock(long from, int n, float factor, long x, long scratch) {
    if (vectorized && n == BLOCK && bits == 1) {
      BinQuantizerVector.add(from, factor, x);
    } else {
      Quantizer.super.addBlock(from, n, factor, x, scratch);
    }
  }

  @Override
  public float value(long from, int n, int i) {
    long upper = from + (Float.BYTES << bits);
    int part = ALL.get(ValueLayout.JAVA_BYTE, upper + i / 8) >> (i & 7) & 1;
    if (bits == 2) {
      long second = upper + (n + 7) / 8;
      part = 2 * part + (ALL.get(ValueLayout.JAVA_BYTE, second + i / 8) >> (i & 7) & 1);
    }
    return level(from, part);
  }

  /** The mean of one part of an encoded block. */
  static float level(long block, int part) {
    return ALL.get(ValueLayout.JAVA_FLOAT_UNALIGNED, block + 4L * part);
  }

  /** Counts the elements of each part, which gives the sum without decoding the block. */
  @Override
  public double squares(long from, int n, long scratch) {
    if (n < BLOCK) {
      decodeBlock(from, n, scratch);
      return OuterKernels.best().dot(scratch, scratch, n);
    }
    long upper = from + (Float.BYTES << bits);
    int above = ones(upper, upper);
    if (bits == 1) {
      return ofPart(from, 0, n - above) + ofPart(from, 1, above);
    }
    long second = upper + BLOCK / 8;
    int highest = ones(upper, second);
    int lower = ones(second, second) - highest;
    return ofPart(from, 0, n - above - lower)
        + ofPart(from, 1, lower)
        + ofPart(from, 2, above - highest)
        + ofPart(from, 3, highest);
  }

  private static double ofPart(long block, int part, int count) {
    double level = level(block, part);
    return count == 0 ? 0 : count * level * level;
  }

  /** The elements of a full block that have their bit set in both of these rows of bits. */
  private static int ones(long first, long second) {
    int count = 0;
    for (int i = 0; i < BLOCK / 8; i += Long.BYTES) {
      count +=
          Long.bitCount(
              ALL.get(ValueLayout.JAVA_LONG_UNALIGNED, first + i)
                  & ALL.get(ValueLayout.JAVA_LONG_UNALIGNED, second + i));
    }
    return count;
  }
}
