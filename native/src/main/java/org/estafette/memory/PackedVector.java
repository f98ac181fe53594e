package org.estafette.memory;

import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;
import java.util.List;
import org.estafette.kernel.OuterKernels;
import org.estafette.kernel.Quantizer;
import org.jspecify.annotations.Nullable;

/**
 * A float32 vector that is stored as quantized {@link Blocks}, and is zero elsewhere. It is written
 * and used without ever being decoded as a whole, with the same results as if it were.
 */
// No finally block is needed around the fences: if a kernel throws, nothing uses the memory
// afterwards.
public final class PackedVector implements ReadableVector {
  private static final OuterKernels KERNELS = OuterKernels.best();

  private final Blocks blocks;
  private final int bits;
  private final Quantizer quantizer;
  private final long[] starts;
  private final long blockBytes;
  private final MemorySegment bytes;

  /**
   * A view of the start of some memory.
   *
   * @throws IndexOutOfBoundsException if that is too short
   */
  public PackedVector(Blocks blocks, int bits, MemorySegment memory) {
    this.blocks = blocks;
    this.bits = bits;
    this.quantizer = Quantizer.of(bits);
    this.starts = blocks.encodedOffsets(quantizer);
    this.blockBytes = quantizer.bytes(Blocks.SIZE);
    this.bytes = memory.asSlice(0, starts[starts.length - 1]);
  }

  /** The bytes that these blocks take with so many bits for an element. */
  public static long bytes(Blocks blocks, int bits) {
    long[] starts = blocks.encodedOffsets(Quantizer.of(bits));
    return starts[starts.length - 1];
  }

  /**
   * Whether so many bytes are few beside a float32 vector of that length: up to two bits for an
   * element. A server can hold those of a whole round.
   */
  public static boolean isSmall(long bytes, long length) {
    return bytes <= length / 3;
  }

  public Blocks blocks() {
    return blocks;
  }

  public long byteSize() {
    return bytes.byteSize();
  }

  /** The bits of an element. */
  public int bits() {
    return bits;
  }

  /** Its bytes; not a copy. */
  public MemorySegment segment() {
    return bytes;
  }

  /** A view of a {@link Blocks#slice}, whose bytes lie in a row. */
  public PackedVector slice(int number, int count) {
    return new PackedVector(
        blocks.slice(number, count),
        bits,
        bytes.asSlice(bytes(blocks.beforeSlice(number, count), bits)));
  }

  private long block(int span, long index) {
    return bytes.address() + starts[span] + index * blockBytes;
  }

  /**
   * Checks bytes that came from elsewhere.
   *
   * @throws IllegalArgumentException if they cannot be decoded
   */
  public PackedVector checked() {
    blocks.each((span, index, _, n, _) -> {
      quantizer.check(block(span, index), n);
      return 0;
    });
    return this;
  }

  /**
   * Encodes a − b with error feedback, in one pass: e ← e + (a − b); this ← Q(e); e ← e − this.
   *
   * @param b null for zero
   * @param error e; null to encode the difference alone
   * @return false if the difference is not finite; this and e are then undefined
   */
  public boolean encode(Float32Vector a, @Nullable Float32Vector b, @Nullable Float32Vector error) {
    long e = error == null ? 0 : blocks.address(error);
    boolean finite =
        eachDifference(
            blocks,
            a,
            b,
            (span, index, at, n, difference) -> {
              quantizer.encodeBlock(e == 0 ? 0 : e + at, difference, n, block(span, index));
              return 0;
            });
    Reference.reachabilityFence(error);
    return finite;
  }

  /**
   * Adds a − b to the error in the blocks that this leaves out, for which it is held back.
   *
   * @return as {@link #encode}
   */
  public boolean holdBack(Float32Vector a, @Nullable Float32Vector b, Float32Vector error) {
    long e = blocks.address(error);
    boolean finite = true;
    for (Blocks other : blocks.others()) {
      finite &=
          eachDifference(
              other,
              a,
              b,
              (_, _, at, n, difference) -> {
                KERNELS.axpy(e + at, difference, n, 1);
                return 0;
              });
    }
    Reference.reachabilityFence(error);
    return finite;
  }

  /**
   * Encodes what a receiver lacks, and follows the receiver, in one pass: this ← Q(target − known);
   * known ← known + this.
   *
   * @return false if the difference is not finite; this and {@code known} are then undefined
   */
  public boolean approach(Float32Vector target, Float32Vector known) {
    return eachDifference(
        blocks,
        target,
        known,
        (span, index, at, n, difference) -> {
          quantizer.encodeBlock(0, difference, n, block(span, index));
          KERNELS.axpy(known.address() + at, difference, n, 1);
          return 0;
        });
  }

  /**
   * Moves what it can hold out of a vector, in one pass: this ← Q(rest); rest ← rest − this.
   *
   * @return false if the vector is not finite; both are then undefined
   */
  public boolean takeFrom(Float32Vector rest) {
    return eachDifference(
        blocks,
        rest,
        null,
        (span, index, at, n, sent) -> {
          quantizer.encodeBlock(0, sent, n, block(span, index));
          KERNELS.axpy(rest.address() + at, sent, n, -1);
          return 0;
        });
  }

  /** Gives the action each finite block of a − b as its scratch, and says whether all were. */
  private static boolean eachDifference(
      Blocks some, Float32Vector a, @Nullable Float32Vector b, Blocks.Action action) {
    long minuend = some.address(a);
    long subtrahend = b == null ? 0 : some.address(b);
    double spoiled =
        some.each((span, index, at, n, scratch) -> {
          if (subtrahend == 0) {
            // Unlike a copy between segments, this allocates nothing.
            KERNELS.addScaled(scratch, minuend + at, minuend + at, n, 0);
          } else {
            KERNELS.difference(scratch, minuend + at, subtrahend + at, n);
          }
          return KERNELS.isFinite(scratch, n) ? action.on(span, index, at, n, scratch) : 1;
        });
    Reference.reachabilityFence(a);
    Reference.reachabilityFence(b);
    return spoiled == 0;
  }

  /** Makes all its values zero, for which not every quantizer has bytes of zero. */
  public void clear() {
    blocks.each((span, index, _, n, scratch) -> {
      MemorySegment.ofAddress(scratch).reinterpret((long) Float.BYTES * n).fill((byte) 0);
      quantizer.encodeBlock(0, scratch, n, block(span, index));
      return 0;
    });
  }

  /** x ← x + factor·this. */
  public void addTo(Float32Vector x, double factor) {
    addAll(x, List.of(this), new double[] {factor});
  }

  /** x ← x + Σ factor·term, in order. Terms with the same blocks take one pass over x together. */
  public static void addAll(Float32Vector x, List<PackedVector> terms, double[] factors) {
    int from = 0;
    while (from < terms.size()) {
      Blocks common = terms.get(from).blocks;
      int to = from + 1;
      while (to < terms.size() && terms.get(to).blocks.equals(common)) {
        to++;
      }
      addAlike(x, terms.subList(from, to).toArray(PackedVector[]::new), factors, from);
      from = to;
    }
  }

  private static void addAlike(Float32Vector x, PackedVector[] terms, double[] factors, int first) {
    long to = terms[0].blocks.address(x);
    terms[0].blocks.each((span, index, at, n, scratch) -> {
      for (int j = 0; j < terms.length; j++) {
        terms[j].quantizer.addBlock(
            terms[j].block(span, index), n, (float) factors[first + j], to + at, scratch);
      }
      return 0;
    });
    Reference.reachabilityFence(x);
  }

  /** Writes all its values, into a vector that does not overlap its bytes. */
  public void decode(Float32Vector into) {
    long to = blocks.address(into);
    into.fill(0);
    blocks.each((span, index, at, n, _) -> {
      quantizer.decodeBlock(block(span, index), n, to + at);
      return 0;
    });
    Reference.reachabilityFence(into);
  }

  @Override
  public long length() {
    return blocks.length();
  }

  @Override
  public Precision precision() {
    return Precision.FLOAT32;
  }

  @Override
  public double get(long element) {
    return blocks.at(
        element, (span, index, n, position) -> quantizer.value(block(span, index), n, position));
  }

  @Override
  public double squaredNorm() {
    return blocks.each(
        (span, index, _, n, scratch) -> quantizer.squares(block(span, index), n, scratch));
  }

  @Override
  public boolean isFinite() {
    return Double.isFinite(squaredNorm());
  }
}
