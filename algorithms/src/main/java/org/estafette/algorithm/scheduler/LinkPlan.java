package org.estafette.algorithm.scheduler;

import org.estafette.algorithm.Level;

/**
 * How a worker uses its link, or a crowd without a server all of its links.
 *
 * @param level of its updates
 * @param seconds that an exchange should take with it
 * @param overlaps whether workers take the next round's steps meanwhile
 */
public record LinkPlan(Level level, double seconds, boolean overlaps) {
  /** The seconds that an exchange adds to a round. */
  public double stall() {
    return overlaps ? 0 : seconds;
  }
}
