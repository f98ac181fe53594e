package org.estafette.training.monitor;

import java.util.ArrayDeque;

/**
 * Tokens per second over the last few points. Synchronous workers report all at once, so a rate
 * between adjacent points would alternate between zero and a huge value.
 */
final class Throughput {
  private static final int POINTS = 8;

  private final ArrayDeque<Mark> marks = new ArrayDeque<>();

  private record Mark(double at, long tokens) {}

  /** The first round has been assigned. */
  void begin(double at, long tokens) {
    marks.add(new Mark(at, tokens));
  }

  /** Forgets the points, whose tokens no longer count. */
  void clear() {
    marks.clear();
  }

  /** Adds a point and returns the rate up to it. */
  double point(double at, long tokens) {
    Mark since = marks.isEmpty() ? new Mark(at, tokens) : marks.getFirst();
    marks.add(new Mark(at, tokens));
    if (marks.size() > POINTS) {
      marks.removeFirst();
    }
    return at > since.at() ? (tokens - since.tokens()) / (at - since.at()) : 0;
  }
}
