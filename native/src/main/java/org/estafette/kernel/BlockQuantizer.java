package org.estafette.kernel;

import static org.estafette.kernel.RawMemory.ALL;
import static org.estafette.kernel.RawMemory.get;
import static org.estafette.kernel.RawMemory.set;

import java.lang.foreign.ValueLayout;
import org.estafette.notice.Texts;

/**
 * Quantizes float32 vectors to 8 or 4 bits per element.
 *
 * <p>Each block of {@value #BLOCK} elements has its own scale, the smallest power of two s = 2ᵉ
 * with max |x| ≤ L·s, where L = 2^(bits − 1) − 1; its elements become l·s with integers |l| ≤ L.
 * Rounding is stochastic and unbiased: E[Q(x)] = x (to 2⁻¹⁶·s), and the error of an element is
 * below s. That is QSGD's stochastic rounding (Alistarh et al., 2017, section 3.1) with a block's
 * largest element in place of the vector's norm. As scales are powers of two, every l·s is a
 * float32: a quantized vector is packed and unpacked without loss, and rounding it again changes
 * nothing.
 *
 * <p>Packed, a block is the byte e + 127, then its levels in two's complement: a byte each, or the
 * first of two in the low half of a byte.
 *
 * <p>A block with NaN, infinity or more than L·2^(129 − bits) is left unchanged, so that later
 * checks detect it; such a vector has no packed form. Addresses point to float32 elements owned by
 * the caller. Thread-safe; long vectors are shared among the {@link ComputeThreads}.
 */
public final class BlockQuantizer implements Quantizer {
  /** Elements that share a scale. */
  public static final int BLOCK = 256;

  /** Below it 2⁻ᵉ would be infinite. */
  private static final int MIN_EXPONENT = -126;

  /** Whether the vector loops of quantizers can be used here. */
  static final boolean VECTORIZED =
      OuterKernels.best() != OuterKernels.scalar() && BlockQuantizerVector.supported();

  private static final BlockQuantizer EIGHT = new BlockQuantizer(8, VECTORIZED);
  private static final BlockQuantizer FOUR = new BlockQuantizer(4, VECTORIZED);

  private final boolean vectorized;
  private final int bits;
  private final int maxLevel;

  /** The mantissa bits of L / 2^(bits − 2), which is just below 2. */
  private final int maxMantissa;

  /** The bits of L·2^(129 − bits); a block with a larger element has no grid of finite numbers. */
  private final int limit;

  /**
   * The quantizer for a bit width.
   *
   * @param bits bits per element: 8 or 4
   * @throws IllegalArgumentException for any other width
   */
  public static BlockQuantizer of(int bits) {
    return switch (bits) {
      case 8 -> EIGHT;
      case 4 -> FOUR;
      default -> throw new IllegalArgumentException("bits=" + bits + " (expected 8 or 4)");
    };
  }

  BlockQuantizer(int bits, boolean vectorized) {
    this.vectorized = vectorized;
    this.bits = bits;
    this.maxLevel = (1 << bits - 1) - 1;
    this.maxMantissa = (1 << 23) - (1 << 25 - bits);
    this.limit = 254 << 23 | maxMantissa;
  }

  public int bits() {
    return bits;
  }

  /**
   * x ← Q(x).
   *
   * @param key random seed: the same key and vector give the same result, on every processor
   */
  public void quantize(long x, long length, long key) {
    KernelCall.overElements(length)
        .split(x)
        .with(key)
        .run(this, (q, p) -> q.quantize(p.address(), p.size(), p.longValue(), p.from()));
  }

  /** Quantizes the part of a vector that begins with element {@code first}, at address x. */
  private void quantize(long x, int length, long key, long first) {
    for (long from = 0; from < length; from += BLOCK) {
      int n = (int) Math.min(BLOCK, length - from);
      int largest = largest(x + 4 * from, n);
      if (largest <= limit) {
        round(x + 4 * from, n, exponent(largest), key, (first + from) / 4);
      }
    }
  }

  private void round(long x, int n, int exponent, long key, long group) {
    float scale = power(exponent);
    float inverse = power(-exponent);
    if (vectorized && n == BLOCK) {
      BlockQuantizerVector.round(x, scale, inverse, maxLevel + 1, key, group);
      return;
    }
    // Four elements share 64 random bits; the offset makes the cast to int round down.
    int offset = maxLevel + 1;
    long random = 0;
    for (int i = 0; i < n; i++) {
      random = (i & 3) == 0 ? SplitMix64.bits(key, group + (i >> 2)) : random >>> 16;
      float up = offset + (random & 0xffff) * 0x1p-16f;
      set(x + 4L * i, ((int) (get(x + 4L * i) * inverse + up) - offset) * scale);
    }
  }

  /** The bits of max |x|; above those of any finite float if an element is not finite. */
  private int largest(long x, int n) {
    if (vectorized && n == BLOCK) {
      return BlockQuantizerVector.largest(x);
    }
    int largest = 0;
    for (int i = 0; i < n; i++) {
      largest = Math.max(largest, ALL.get(ValueLayout.JAVA_INT, x + 4L * i) & 0x7fffffff);
    }
    return largest;
  }

  /**
   * The smallest e with max ≤ L·2ᵉ, given the bits of max; L·2ᵉ = (2 − 2^(2 − bits))·2^(e + bits −
   * 2).
   */
  private int exponent(int largest) {
    int e = (largest >>> 23) - 127 - (bits - 2);
    return Math.max(MIN_EXPONENT, (largest & 0x7fffff) > maxMantissa ? e + 1 : e);
  }

  private static float power(int exponent) {
    return Float.intBitsToFloat(exponent + 127 << 23);
  }

  public long packedBytes(long length) {
    long rest = length % BLOCK;
    return length / BLOCK * packedBlock(BLOCK) + (rest == 0 ? 0 : packedBlock((int) rest));
  }

  @Override
  public long bytes(long length) {
    return packedBytes(length);
  }

  private int packedBlock(int n) {
    return 1 + (n * bits + 7) / 8;
  }

  /**
   * Packs a vector that is on the grid.
   *
   * @param to {@link #packedBytes} bytes, not overlapping the vector
   * @return false if it is not on the grid; the output is then undefined
   */
  public boolean pack(long x, long length, long to) {
    return KernelCall.overElements(length)
            .split(x)
            .with(to)
            .sum(this, (q, p) -> p.add(q.packBlocks(p.address(), p.size(), q.packed(p)) ? 0 : 1))
        == 0;
  }

  /** Where a piece begins in the packed vector that is its next operand. */
  private long packed(Piece p) {
    return p.address() + packedBytes(p.from());
  }

  private boolean packBlocks(long x, int length, long to) {
    long at = to;
    for (long from = 0; from < length; from += BLOCK) {
      int n = (int) Math.min(BLOCK, length - from);
      if (!packBlock(x + 4 * from, n, at)) {
        return false;
      }
      at += packedBlock(n);
    }
    return true;
  }

  private boolean packBlock(long x, int n, long to) {
    int largest = largest(x, n);
    if (largest > limit) {
      return false;
    }
    int exponent = exponent(largest);
    float scale = power(exponent);
    float inverse = power(-exponent);
    ALL.set(ValueLayout.JAVA_BYTE, to, (byte) (exponent + 127));
    if (vectorized && n == BLOCK) {
      return BlockQuantizerVector.pack(x, scale, inverse, bits, to + 1);
    }
    int lost = 0;
    int low = 0;
    for (int i = 0; i < n; i++) {
      float v = get(x + 4L * i);
      int level = (int) (v * inverse);
      // Compares bits, because −0 is not on the grid.
      lost |= Float.floatToRawIntBits(level * scale) ^ Float.floatToRawIntBits(v);
      low = put(to + 1, i, n, level, low);
    }
    return lost == 0;
  }

  /** Packs one level. {@code low} is the pending low nibble; returns its next value. */
  private int put(long to, int i, int n, int level, int low) {
    if (bits == 8) {
      ALL.set(ValueLayout.JAVA_BYTE, to + i, (byte) level);
      return 0;
    }
    if ((i & 1) == 0 && i + 1 < n) {
      return level & 15;
    }
    int both = (i & 1) == 0 ? level & 15 : low | level << 4;
    ALL.set(ValueLayout.JAVA_BYTE, to + i / 2, (byte) both);
    return 0;
  }

  /**
   * Encodes a vector with error feedback: e ← e + Δ, Δ ← Q(e), e ← e − Δ, where Q rounds to the
   * nearest multiple of the block's scale. The error's norm never exceeds the vector's. A block
   * that has no grid of finite numbers stays in e.
   *
   * @param error e, updated; 0 to encode {@code x} alone
   * @param x Δ, replaced by what {@link #unpack} will give; finite
   * @param to {@link #packedBytes} bytes, not overlapping the vectors
   */
  public void encode(long error, long x, long length, long to) {
    KernelCall.overElements(length)
        .split(error, error == 0 ? 0 : 1)
        .split(x)
        .with(to)
        .run(this, (q, p) -> q.encodeBlock(p.address(), p.address(), p.size(), q.packed(p)));
  }

  @Override
  public void encodeBlock(long error, long x, int length, long to) {
    long at = to;
    for (long from = 0; from < length; from += BLOCK) {
      int n = (int) Math.min(BLOCK, length - from);
      encodeWithOneScale(error == 0 ? 0 : error + 4 * from, x + 4 * from, n, at);
      at += packedBlock(n);
    }
  }

  private void encodeWithOneScale(long error, long x, int n, long to) {
    boolean vectors = vectorized && n == BLOCK;
    long e = error == 0 ? x : error;
    if (error != 0) {
      OuterKernels.best().axpy(error, x, n, 1);
    }
    int largest = largest(e, n);
    int exponent = exponent(largest);
    float scale = largest > limit ? 0 : power(exponent);
    float inverse = largest > limit ? 0 : power(-exponent);
    ALL.set(ValueLayout.JAVA_BYTE, to, (byte) (largest > limit ? 127 : exponent + 127));
    int offset = maxLevel + 1;
    if (vectors) {
      BlockQuantizerVector.nearest(error, x, scale, inverse, offset, bits, to + 1);
      return;
    }
    int low = 0;
    for (int i = 0; i < n; i++) {
      float v = get(e + 4L * i);
      int level = (int) (v * inverse + (offset + 0.5f)) - offset;
      float sent = level * scale;
      if (error != 0) {
        set(error + 4L * i, v - sent);
      }
      set(x + 4L * i, sent);
      low = put(to + 1, i, n, level, low);
    }
  }

  /**
   * Unpacks a vector.
   *
   * @param packed {@link #packedBytes} bytes; may begin where {@code x} does
   * @throws IllegalArgumentException if a scale is invalid; {@code x} may be partly written
   */
  public void unpack(long packed, long length, long x) {
    // From the end, since a vector is longer than its packed form. In place, only those blocks can
    // be unpacked at the same time that overwrite nothing packed.
    long end = length;
    while (end > KernelCall.GRAIN) {
      long covered = packed >= x + 4 * length ? 0 : packed + packedBytes(end) - x;
      long start = Math.ceilDiv(Math.max(0, covered), 4L * BLOCK) * BLOCK;
      if (start >= end) {
        break;
      }
      KernelCall.overElements(end - start)
          .with(packed)
          .with(x)
          .with(start)
          .run(this, BlockQuantizer::unpackPiece);
      end = start;
    }
    unpackBlocks(packed, x, 0, end);
  }

  private void unpackPiece(Piece p) {
    long packed = p.address();
    long x = p.address();
    long from = p.longValue() + p.from();
    unpackBlocks(packed, x, from, from + p.size());
  }

  /** Unpacks the elements {@code from} … {@code to − 1}, the last block first. */
  private void unpackBlocks(long packed, long x, long from, long to) {
    long at = packed + packedBytes(to);
    for (long block = (to + BLOCK - 1) / BLOCK - 1; block >= from / BLOCK; block--) {
      int n = (int) Math.min(BLOCK, to - block * BLOCK);
      at -= packedBlock(n);
      unpackBlock(at, n, x + 4 * block * BLOCK);
    }
  }

  @Override
  public void decodeBlock(long from, int elements, long x) {
    unpackBlocks(from, x, 0, elements);
  }

  @Override
  public float value(long from, int elements, int position) {
    long packed = from + (long) position / BLOCK * packedBlock(BLOCK);
    return level(packed, position % BLOCK) * scale(packed);
  }

  @Override
  public double squares(long from, int elements, long scratch) {
    decodeBlock(from, elements, scratch);
    return OuterKernels.best().dot(scratch, scratch, elements);
  }

  @Override
  public void check(long from, int elements) {
    for (long done = 0; done < elements; done += BLOCK) {
      scale(from + packedBytes(done));
    }
  }

  private float scale(long packed) {
    int exponent = (ALL.get(ValueLayout.JAVA_BYTE, packed) & 255) - 127;
    if (exponent < MIN_EXPONENT || exponent > 129 - bits) {
      throw new IllegalArgumentException(
          Texts.format(
              "a block of packed levels has exponent=%d (expected %d … %d)",
              exponent, MIN_EXPONENT, 129 - bits));
    }
    return power(exponent);
  }

  private int level(long packed, int i) {
    return bits == 8
        ? ALL.get(ValueLayout.JAVA_BYTE, packed + 1 + i)
        : ALL.get(ValueLayout.JAVA_BYTE, packed + 1 + i / 2) << 28 - 4 * (i & 1) >> 28;
  }

  private void unpackBlock(long packed, int n, long x) {
    float scale = scale(packed);
    if (vectorized && n == BLOCK) {
      BlockQuantizerVector.unpack(packed + 1, scale, bits, x);
      return;
    }
    for (int i = n - 1; i >= 0; i--) {
      set(x + 4L * i, level(packed, i) * scale);
    }
  }
}
