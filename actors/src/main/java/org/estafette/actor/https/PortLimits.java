package org.estafette.actor.https;

import java.time.Duration;

/**
 * How much the port allows. A connection is waiting until its request has shown a valid invitation,
 * and admitted from then on. docs/security.md states the defaults.
 *
 * @param admitted connections with a valid invitation
 * @param downloads how many of those may be downloads
 * @param waiting connections that have not shown one yet; a further one displaces an old one
 * @param waitingPerAddress how many of those may come from one address
 * @param patience how long a connection may wait
 * @param idle how long an admitted connection may move no byte
 * @param failures connections from one address that send something, but no valid invitation
 * @param tunnels whether loopback is exempt from that, as everybody behind a tunnel comes from it
 * @param requests requests with one invitation
 */
public record PortLimits(
    int admitted,
    int downloads,
    int waiting,
    int waitingPerAddress,
    Duration patience,
    Duration idle,
    Rate failures,
    boolean tunnels,
    Rate requests) {
  public static final PortLimits DEFAULT =
      new PortLimits(
          2048,
          512,
          1024,
          768,
          Duration.ofSeconds(10),
          Duration.ofSeconds(60),
          new Rate(10, 200),
          true,
          new Rate(200, 4000));

  /** The longest body of a call. */
  public static final int REQUEST_BYTES = 64 << 10;

  /** What a waiting connection may send, including the TLS handshake. */
  static final int WAITING_BYTES = 2 * REQUEST_BYTES;

  /** Four times what a waiting connection can hold: the buffers of TLS, and a request's head. */
  private static final long HEAP_PER_WAITING = 768 << 10;

  /** With fewer waiting connections if strangers could otherwise fill a heap of so many bytes. */
  PortLimits within(long heap) {
    int fit = Math.clamp(heap / HEAP_PER_WAITING, 1, waiting);
    return new PortLimits(
        admitted, downloads, fit, waitingPerAddress, patience, idle, failures, tunnels, requests);
  }

  /** A sustained rate, and how many may come at once. */
  public record Rate(double perSecond, int burst) {}
}
