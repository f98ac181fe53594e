package org.estafette.training.transport;

import java.util.concurrent.CompletableFuture;
import org.estafette.memory.Lease;
import org.estafette.memory.SizedPools;
import org.estafette.training.transport.PacketFrames.Kind;

/**
 * Measures a link with ever longer transfers, until one takes long enough to be trusted. In a new
 * JVM the code is slower than a fast link, so it goes on while such transfers get quicker.
 */
final class LinkProbe {
  private static final int ROUND_TRIPS = 3;
  private static final long FIRST_BYTES = 16 << 10;
  private static final long MOST_BYTES = 16 << 20;

  /** The next transfer would take four times as long. */
  private static final double ENOUGH_SECONDS = 0.12;

  /** No transfer begins later. */
  private static final double LAST_START = 2.5;

  private static final double GAIN = 1.15;

  private LinkProbe() {}

  /**
   * Blocks for up to about three seconds, once the link has answered at all.
   *
   * @throws java.util.concurrent.CancellationException if the link is closed
   */
  static LinkSpeed measure(OutboundLink link, SizedPools pools) {
    try (Lease zeros = pools.leaseBytes(PacketFrames.MAX_BYTES)) {
      zeros.vector().fill(0); // It may hold a packet that was meant for another host.
      seconds(link, zeros, 0); // The stream may have to connect first.
      double roundTrip = Double.POSITIVE_INFINITY;
      double spent = 0;
      for (int i = 0; i < ROUND_TRIPS && spent < ENOUGH_SECONDS; i++) {
        double seconds = seconds(link, zeros, 0);
        roundTrip = Math.min(roundTrip, seconds);
        spent += seconds;
      }
      double trusted = 0;
      for (long bytes = FIRST_BYTES; ; ) {
        double seconds = seconds(link, zeros, bytes);
        double carrying = Math.max(seconds - roundTrip, seconds / 10);
        double speed = bytes / carrying;
        boolean enough = carrying > ENOUGH_SECONDS || bytes == MOST_BYTES;
        spent += seconds;
        if (spent > LAST_START || (enough && speed < GAIN * trusted)) {
          return new LinkSpeed(Math.max(speed, trusted), roundTrip);
        }
        if (enough) {
          trusted = speed;
        } else {
          bytes *= 4;
        }
      }
    }
  }

  private static double seconds(OutboundLink link, Lease zeros, long bytes) {
    long began = System.nanoTime();
    CompletableFuture<Void> last;
    long left = bytes;
    do {
      long piece = Math.min(left, PacketFrames.MAX_BYTES);
      last = link.send(Kind.PROBE, zeros.retain(), piece);
      left -= piece;
    } while (left > 0);
    last.join();
    return (System.nanoTime() - began) / 1e9;
  }
}
