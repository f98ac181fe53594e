package org.estafette.lab.reproduce;

import java.util.function.IntFunction;

/**
 * The time that one machine needs for a loss. Each length is a run with its own whole schedule, and
 * only those are made that it takes to enclose the loss.
 *
 * @param overfits whether a shorter run had a loss as low as the run of the usual length
 */
record TimeAlone(double seconds, Limit limit, boolean overfits) {
  /** Two neighbouring lengths differ by this factor. */
  static final double FACTOR = Math.sqrt(2);

  /** From a 64th of the usual length to four times that. */
  private static final int SHORTEST = -12;

  private static final int LONGEST = 4;

  /** Nothing is extrapolated, so a time may be only a limit. */
  enum Limit {
    EXACT,
    /** No run reached the loss; the time is that of the best one. */
    AT_LEAST,
    /** Even the shortest run reached it. */
    AT_MOST
  }

  record End(double seconds, double loss) {}

  /**
   * @param runs the run of the usual length times {@link #FACTOR} to this power; asked repeatedly
   */
  static TimeAlone to(double loss, IntFunction<End> runs) {
    // If the loss does not fall with the length, a much shorter run may be the first to reach it.
    int shortest = -1;
    while (shortest > SHORTEST
        && runs.apply(shortest).loss() <= Math.max(loss, runs.apply(shortest + 1).loss())) {
      shortest--;
    }
    boolean overfits = false;
    for (int length = shortest; length < 0; length++) {
      overfits |= runs.apply(length).loss() <= runs.apply(0).loss();
    }
    int best = shortest;
    for (int length = shortest;
        length <= 0 || (length <= LONGEST && best == length - 1);
        length++) {
      End run = runs.apply(length);
      if (run.loss() <= loss && length == shortest) {
        return new TimeAlone(run.seconds(), Limit.AT_MOST, overfits);
      }
      if (run.loss() <= loss) {
        End before = runs.apply(length - 1);
        return new TimeAlone(
            Baseline.between(before.seconds(), before.loss(), run.seconds(), run.loss(), loss),
            Limit.EXACT,
            overfits);
      }
      best = run.loss() < runs.apply(best).loss() ? length : best;
    }
    return new TimeAlone(runs.apply(best).seconds(), Limit.AT_LEAST, overfits);
  }
}
