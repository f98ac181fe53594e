package org.estafette.memory;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.estafette.notice.Texts;

/**
 * The elements of a flat vector that a worker trains, as ascending ranges that do not touch each
 * other. Immutable.
 *
 * <p>A push carries its coverage and only the covered parameters. A codec encodes the whole vector
 * instead, and the server ignores the rest. Answers hold all parameters. What no push of the round
 * covers, or no live worker of an asynchronous run, stays bit-identical, and so does its outer
 * momentum.
 */
public final class Coverage {
  /** Every element, however long the vector is. */
  public static final Coverage ALL = new Coverage(new long[] {0, Long.MAX_VALUE});

  public static final Coverage NONE = new Coverage(new long[0]);

  /** Start and end of each range. */
  private final long[] bounds;

  private Coverage(long[] bounds) {
    this.bounds = bounds;
  }

  public static Builder builder() {
    return new Builder();
  }

  public boolean isAll() {
    return equals(ALL);
  }

  public int ranges() {
    return bounds.length / 2;
  }

  /** The first element of a range. */
  public long from(int range) {
    return bounds[2 * range];
  }

  /** The element behind the last of a range. */
  public long to(int range) {
    return bounds[2 * range + 1];
  }

  /** The element behind the last range; 0 if there is none. */
  public long end() {
    return bounds.length == 0 ? 0 : bounds[bounds.length - 1];
  }

  /** The number of elements; for {@link #ALL}, ask {@link #within} a length. */
  public long size() {
    long size = 0;
    for (int r = 0; r < ranges(); r++) {
      size += to(r) - from(r);
    }
    return size;
  }

  public boolean contains(long index) {
    int at = Arrays.binarySearch(bounds, index);
    return (at >= 0 ? at : -at - 2) % 2 == 0;
  }

  /** The covered elements among the first {@code length}. */
  public Coverage within(long length) {
    return end() <= length ? this : rest(length).rest(length);
  }

  /** The other elements of a vector of that length. */
  public Coverage rest(long length) {
    Builder rest = builder();
    long at = 0;
    for (int r = 0; r < ranges() && from(r) < length; r++) {
      rest.range(at, from(r));
      at = Math.min(to(r), length);
    }
    return rest.range(at, length).build();
  }

  /** to[0 … size) ← the covered elements of {@code from}, in order. */
  public void gather(FlatVector from, FlatVector to) {
    long at = 0;
    for (int r = 0; r < ranges(); r++) {
      for (long i = from(r); i < to(r); i++) {
        to.set(at++, from.get(i));
      }
    }
  }

  /** The reverse of {@link #gather}. Both may be the same vector; other elements are not set. */
  public void scatter(FlatVector from, FlatVector to) {
    long at = size();
    for (int r = ranges() - 1; r >= 0; r--) {
      for (long i = to(r) - 1; i >= from(r); i--) {
        to.set(i, from.get(--at));
      }
    }
  }

  /** Sets the covered elements to 0. */
  public void clear(FlatVector vector) {
    for (int r = 0; r < ranges(); r++) {
      for (long i = from(r); i < to(r); i++) {
        vector.set(i, 0);
      }
    }
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Coverage that && Arrays.equals(bounds, that.bounds);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bounds);
  }

  @Override
  public String toString() {
    return isAll()
        ? "all parameters"
        : Texts.format("%,d elements in %,d ranges", size(), ranges());
  }

  /** Collects ranges, which may overlap and come in any order. */
  public static final class Builder {
    private final List<long[]> ranges = new ArrayList<>();

    private Builder() {}

    /**
     * Adds the elements {@code from} … {@code to − 1}.
     *
     * @throws IllegalArgumentException unless 0 ≤ from ≤ to
     */
    public Builder range(long from, long to) {
      if (from < 0 || to < from) {
        throw new IllegalArgumentException(
            "range from=" + from + ", to=" + to + " (expected 0 <= from <= to)");
      }
      if (from < to) {
        ranges.add(new long[] {from, to});
      }
      return this;
    }

    /** Adds a tensor with its padding, so that neighbouring tensors make one range. */
    public Builder tensor(TensorSpec tensor) {
      long padded = Math.ceilDiv(tensor.size(), Layout.ALIGNMENT) * Layout.ALIGNMENT;
      return range(tensor.offset(), tensor.offset() + padded);
    }

    /** Adds {@code rows} ranges of {@code length} elements that begin {@code stride} apart. */
    public Builder block(long offset, long rows, long length, long stride) {
      for (long row = 0; row < rows; row++) {
        range(offset + row * stride, offset + row * stride + length);
      }
      return this;
    }

    public Coverage build() {
      ranges.sort(Comparator.comparingLong(range -> range[0]));
      long[] bounds = new long[2 * ranges.size()];
      int n = 0;
      for (long[] range : ranges) {
        if (n > 0 && range[0] <= bounds[n - 1]) {
          bounds[n - 1] = Math.max(bounds[n - 1], range[1]);
        } else {
          bounds[n++] = range[0];
          bounds[n++] = range[1];
        }
      }
      return new Coverage(Arrays.copyOf(bounds, n));
    }
  }
}
