package org.estafette.kernel;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link KernelCall} that one thread does at a time. {@link #address}, {@link
 * #integer} and their like each return the next operand, in the order in which they were added.
 */
public final class Piece {
  private static final ThreadLocal<Piece> PIECES = ThreadLocal.withInitial(Piece::new);

  private final Scratch scratch = new Scratch();
  private long[] shifted = {};
  private long from;
  private int size;
  private int next;

  /** Null unless this piece is being done. */
  private @Nullable KernelCall call;

  /** The piece that is reused when this one calls a kernel. */
  private @Nullable Piece inner;

  private Piece() {}

  static Piece begin(KernelCall call, long from, long to) {
    Piece piece = PIECES.get();
    while (piece.call != null) {
      if (piece.inner == null) {
        piece.inner = new Piece();
      }
      piece = piece.inner;
    }
    piece.from = from;
    piece.size = Math.toIntExact(to - from);
    piece.next = 0;
    piece.call = call;
    return piece;
  }

  void end() {
    call = null;
  }

  private KernelCall call() {
    return Objects.requireNonNull(call);
  }

  /** The index of the first item. */
  public long from() {
    return from;
  }

  /** The number of items. */
  public int size() {
    return size;
  }

  /** Elements of an item. */
  public int width() {
    return call().width();
  }

  public long address() {
    return longValue();
  }

  public long longValue() {
    return call().value(next++, from);
  }

  public int integer() {
    return (int) longValue();
  }

  public boolean flag() {
    return longValue() != 0;
  }

  public float floatValue() {
    return Float.intBitsToFloat(integer());
  }

  public <T> T object(Class<T> type) {
    return type.cast(call().object(next++));
  }

  /** The addresses of this piece in {@code count} vectors, in an array that is used again. */
  long[] within(long[] vectors, int count) {
    if (shifted.length < count) {
      shifted = new long[Math.max(16, count)];
    }
    for (int i = 0; i < count; i++) {
      shifted[i] = vectors[i] + 4 * from;
    }
    return shifted;
  }

  /** The address of this thread's working space: that many floats, with any values. */
  public long scratch(long elements) {
    return scratch.reserve(Float.BYTES * elements);
  }

  /** Adds to the result of {@link KernelCall#sum}. */
  public void add(double term) {
    add(0, term);
  }

  /** Adds to one of the results of {@link KernelCall#sums}. */
  public void add(int sum, double term) {
    call().add(from, sum, term);
  }
}
