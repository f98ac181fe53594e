package org.estafette.algorithm.scheduler;

import org.estafette.algorithm.Level;

/**
 * How a worker uses its link.
 *
 * @param level the compression of its updates
 * @param seconds the expected time of an exchange at that level
 * @param overlaps whether the worker takes the next round's steps during the exchange
 */
public record LinkPlan(Level level, double seconds, boolean overlaps) {
  /** The seconds that an exchange adds to a round. */
  public double stall() {
    return overlaps ? 0 : seconds;
  }
}
