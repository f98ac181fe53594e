package org.estafette.algorithm.scheduler;

/**
 * How a worker uses its link, or a crowd without a server all of its links.
 *
 * @param bits of each parameter of an update
 * @param seconds that an exchange should take with them
 * @param overlaps whether workers take the next round's steps meanwhile
 */
public record LinkPlan(double bits, double seconds, boolean overlaps) {
  /** The seconds that an exchange adds to a round. */
  public double stall() {
    return overlaps ? 0 : seconds;
  }
}
