package org.estafette.algorithm.ledger;

/** The samples from {@code from} to just before {@code to}. */
public record Range(long from, long to) {
  /** Their number. */
  public long count() {
    return to - from;
  }

  boolean contains(long sample) {
    return from <= sample && sample < to;
  }

  /** Its part that begins and ends at multiples of that unit. */
  Range inUnitsOf(int unit) {
    long first = Math.ceilDiv(from, unit) * unit;
    return new Range(first, Math.max(first, to / unit * unit));
  }
}
