package org.estafette.algorithm.peer.allreduce;

import java.util.Comparator;

/**
 * Where a message belongs.
 *
 * @param tick the round, counted from 1 in each generation of the graph
 */
record Position(long generation, long tick, int hop) implements Comparable<Position> {
  private static final Comparator<Position> ORDER =
      Comparator.comparingLong(Position::generation)
          .thenComparingLong(Position::tick)
          .thenComparingInt(Position::hop);

  /** Before any message. */
  static final Position NONE = new Position(Long.MIN_VALUE, 0, 0);

  Position next() {
    return new Position(generation, tick, hop + 1);
  }

  /** The first hop of its round. */
  Position round() {
    return new Position(generation, tick, 0);
  }

  boolean isBefore(Position other) {
    return compareTo(other) < 0;
  }

  /** The window of its round. Generations begin at different ones, so that each gets its turn. */
  int window() {
    return Math.floorMod(5 * generation + tick, ModelSlices.WINDOWS);
  }

  @Override
  public int compareTo(Position other) {
    return ORDER.compare(this, other);
  }
}
