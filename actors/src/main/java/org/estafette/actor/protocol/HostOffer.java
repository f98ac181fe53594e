package org.estafette.actor.protocol;

/**
 * What a host says that it can do. Values out of range are replaced, also when they are read from
 * the network.
 *
 * @param memoryBytes that it may use
 * @param speed in a unit that all hosts of one purpose share; higher is faster, and 0 is unknown
 */
public record HostOffer(long memoryBytes, double speed) {
  /** This limit of a petabyte keeps sums over many hosts from overflowing. */
  private static final long MAX_BYTES = 1L << 50;

  public HostOffer {
    memoryBytes = Math.clamp(memoryBytes, 0, MAX_BYTES);
    speed = speed > 0 ? Math.min(speed, 1e30) : 0;
  }
}
