package org.estafette.algorithm.peer.allreduce;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;
import static java.lang.foreign.ValueLayout.JAVA_LONG_UNALIGNED;
import static java.lang.foreign.ValueLayout.JAVA_SHORT_UNALIGNED;

import java.lang.foreign.MemorySegment;
import java.util.Set;
import org.estafette.memory.Blocks;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.PackedVector;
import org.estafette.memory.ReadableVector;

/**
 * The slices of a model, and the records in which they travel. A message is a row of records. Each
 * has a head, then an update to its slice in the head's bits, and then exact parameters.
 *
 * @param length of the model
 * @param count of the slices
 */
record ModelSlices(long length, int count) {
  /** The bits of an update that is not compressed. */
  static final int PLAIN = Float.SIZE;

  /** A slice is compared and repaired in so many windows, one in each round. */
  static final int WINDOWS = 16;

  /** On the slowest lines, a round carries only one of so many fragments of each slice. */
  static final int FRAGMENTS = 4;

  /** Stands for all fragments. */
  static final int WHOLE = -1;

  /** With fewer elements in a slice, the heads would not leave a message room in one vector. */
  static final int SHORTEST = 32;

  private static final int HEAD_BYTES = 20;

  /** Slices and fragments begin at multiples of this. */
  private static final int GRAIN = Layout.ALIGNMENT;

  private static final Set<Integer> PACKED_BITS = Set.of(1, 2, 4, 8);

  /** Which exact parameters a record has. */
  enum Exact {
    NONE,
    WINDOW,
    ALL
  }

  private static final Exact[] EXACT = Exact.values();

  /**
   * The start of a record.
   *
   * @param bits of each element of the update; 0 if there is none
   * @param fragment of the slice that the update covers, or {@link #WHOLE}
   * @param checksum see {@link Checksums}
   */
  record Head(int slice, int bits, int fragment, Exact exact, long checksum) {
    /** A record without an update. */
    Head(int slice, Exact exact, long checksum) {
      this(slice, 0, WHOLE, exact, checksum);
    }

    /** A record with an update in so many bits, of which less than one means a fragment. */
    static Head of(int slice, double bits, Position at, Exact exact, long checksum) {
      return new Head(slice, (int) Math.max(1, bits), fragmentIn(at, bits), exact, checksum);
    }
  }

  /** The fragment that all workers send in that round. */
  static int fragmentIn(Position at, double bits) {
    return bits < 1 ? Math.floorMod(at.tick(), FRAGMENTS) : WHOLE;
  }

  /** Whether workers know updates in so many bits. */
  static boolean supports(double bits) {
    return bits == PLAIN
        || bits == 1.0 / FRAGMENTS
        || (bits == (int) bits && PACKED_BITS.contains((int) bits));
  }

  /** The slices to which the records of a message refer. */
  static ModelSlices of(MemorySegment message, long length) {
    int count = message.get(JAVA_INT_UNALIGNED, 0);
    if (count < 2 || count > length / SHORTEST) {
      throw new IllegalArgumentException(
          "slices=" + count + " (expected 2 … " + length / SHORTEST + ")");
    }
    return new ModelSlices(length, count);
  }

  private long start(int slice) {
    return length / GRAIN * slice / count * GRAIN;
  }

  private long size(int slice) {
    return start(slice + 1) - start(slice);
  }

  /** A view of one slice of a vector. */
  Float32Vector slice(Float32Vector all, int slice) {
    return view(all.segment(), Float.BYTES * start(slice), size(slice));
  }

  /** A view of one fragment of a slice. */
  Float32Vector fragment(Float32Vector all, int slice, int fragment) {
    long from = fragment == WHOLE ? 0 : fragmentStart(slice, fragment);
    return view(all.segment(), Float.BYTES * (start(slice) + from), size(slice, fragment));
  }

  /** A view of the elements that a record's update covers. */
  Float32Vector updated(Float32Vector all, Head head) {
    return fragment(all, head.slice(), head.fragment());
  }

  private long fragmentStart(int slice, int fragment) {
    return size(slice) / GRAIN * fragment / FRAGMENTS * GRAIN;
  }

  private long size(int slice, int fragment) {
    return fragment == WHOLE
        ? size(slice)
        : fragmentStart(slice, fragment + 1) - fragmentStart(slice, fragment);
  }

  /** Whether no fragment is empty. */
  boolean hasFragments() {
    return length / count >= (long) GRAIN * (FRAGMENTS + 1);
  }

  /** A view of the parameters that a record has exactly. */
  Float32Vector exact(Float32Vector all, Head head, int window) {
    long from = head.exact() == Exact.WINDOW ? size(head.slice()) * window / WINDOWS : 0;
    return view(all.segment(), Float.BYTES * (start(head.slice()) + from), exactSize(head, window));
  }

  private long exactSize(Head head, int window) {
    long size = size(head.slice());
    return switch (head.exact()) {
      case NONE -> 0;
      case WINDOW -> size * (window + 1) / WINDOWS - size * window / WINDOWS;
      case ALL -> size;
    };
  }

  private static Float32Vector view(MemorySegment memory, long offset, long elements) {
    return Float32Vector.wrap(memory.asSlice(offset, Float.BYTES * elements));
  }

  /** No record is longer, since one with exact parameters has at most a compressed update. */
  long mostBytes() {
    return HEAD_BYTES + Float.BYTES * GRAIN * Math.ceilDiv(length / GRAIN, count);
  }

  /** The length of a record. */
  long bytes(Head head, int window) {
    return exactAt(head) + Float.BYTES * exactSize(head, window);
  }

  private long exactAt(Head head) {
    return HEAD_BYTES + Float.BYTES * Math.ceilDiv(updateBytes(head), Float.BYTES);
  }

  private long updateBytes(Head head) {
    return head.bits() == 0
        ? 0
        : head.bits() == PLAIN
            ? Float.BYTES * size(head.slice())
            : PackedVector.bytes(blocks(head), head.bits());
  }

  private Blocks blocks(Head head) {
    if (!PACKED_BITS.contains(head.bits())) {
      throw new IllegalArgumentException("bits=" + head.bits() + " (expected 1, 2, 4, 8 or 32)");
    }
    return Blocks.of(size(head.slice(), head.fragment()));
  }

  void writeHead(Head head, MemorySegment record) {
    record.set(JAVA_INT_UNALIGNED, 0, count);
    record.set(JAVA_INT_UNALIGNED, 4, head.slice());
    record.set(JAVA_SHORT_UNALIGNED, 8, (short) head.bits());
    record.set(JAVA_BYTE, 10, (byte) head.exact().ordinal());
    record.set(JAVA_BYTE, 11, (byte) head.fragment());
    record.set(JAVA_LONG_UNALIGNED, 12, head.checksum());
  }

  /**
   * @throws IllegalArgumentException if that is no record of these slices
   * @throws IndexOutOfBoundsException the same, or if it is cut off
   */
  Head readHead(MemorySegment record, int window) {
    Head head =
        new Head(
            record.get(JAVA_INT_UNALIGNED, 4),
            record.get(JAVA_SHORT_UNALIGNED, 8),
            record.get(JAVA_BYTE, 11),
            EXACT[record.get(JAVA_BYTE, 10)],
            record.get(JAVA_LONG_UNALIGNED, 12));
    if (record.get(JAVA_INT_UNALIGNED, 0) != count
        || head.slice() < 0
        || head.slice() >= count
        || (head.fragment() != WHOLE
            && (head.fragment() < 0
                || head.fragment() >= FRAGMENTS
                || head.bits() != 1
                || !hasFragments()))
        || bytes(head, window) > Math.min(mostBytes(), record.byteSize())) {
      throw new IllegalArgumentException(head + " (expected a whole record of " + this + ")");
    }
    return head;
  }

  /** Moves what the record's bits can hold of an update into it. The rest stays behind. */
  void takeUpdate(Head head, Float32Vector update, MemorySegment record) {
    if (head.bits() == PLAIN) {
      plain(head, record).copyFrom(orZero(update));
      update.fill(0);
    } else if (!packed(head, record).takeFrom(update)) {
      update.fill(0);
      packed(head, record).takeFrom(update);
    }
  }

  /** Finite updates can add up to infinity, which would never leave again. */
  static Float32Vector orZero(Float32Vector update) {
    if (!update.isFinite()) {
      update.fill(0);
    }
    return update;
  }

  /**
   * to ← to + factor·update.
   *
   * @throws IllegalArgumentException if the record's update is damaged or not finite
   */
  void addUpdate(Head head, MemorySegment record, double factor, Float32Vector to) {
    if (head.bits() == PLAIN) {
      to.axpy(factor, finite(plain(head, record)));
    } else {
      finite(packed(head, record).checked()).addTo(to, factor);
    }
  }

  static <V extends ReadableVector> V finite(V values) {
    if (!values.isFinite()) {
      throw new IllegalArgumentException("NaN or infinity (expected finite values)");
    }
    return values;
  }

  private Float32Vector plain(Head head, MemorySegment record) {
    return view(record, HEAD_BYTES, size(head.slice()));
  }

  private PackedVector packed(Head head, MemorySegment record) {
    return new PackedVector(blocks(head), head.bits(), record.asSlice(HEAD_BYTES));
  }

  /** A view of the exact parameters in a record. */
  Float32Vector exactIn(MemorySegment record, Head head, int window) {
    return view(record, exactAt(head), exactSize(head, window));
  }
}
