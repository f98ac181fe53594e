package org.estafette.algorithm.ledger;

/** The samples from {@code from} to just before {@code to}. */
public record Range(long from, long to) {
  public long count() {
    return to - from;
  }

  boolean contains(long sample) {
    return from <= sample && sample < to;
  }

  /** The largest part of this range that begins and ends at multiples of {@code unit}. */
  Range inUnitsOf(int unit) {
    long first = Math.ceilDiv(from, unit) * unit;
    return new Range(first, Math.max(first, to / unit * unit));
  }
}
