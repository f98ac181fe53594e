package org.estafette.training.transport;

/**
 * What a probe has found out about the link from one host to another. Values out of range are
 * replaced, as they may come from another machine.
 */
public record LinkSpeed(double bytesPerSecond, double roundTripSeconds) {
  private static final double FASTEST = 1e12;

  /** Between hosts in one JVM, which copy nothing. */
  public static final LinkSpeed HANDED_OVER = new LinkSpeed(FASTEST, 0);

  public LinkSpeed {
    bytesPerSecond = bytesPerSecond > 1 ? Math.min(bytesPerSecond, FASTEST) : 1;
    roundTripSeconds = roundTripSeconds > 0 ? Math.min(roundTripSeconds, 3600) : 0;
  }
}
