package org.estafette.actor.transport;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** What a node learns of its link from the server's answers. Thread-safe. */
final class ServerLink {
  /** Shorter frames say little about throughput. */
  private static final long MEASURABLE = 1 << 18;

  /** A frame of which nothing has come for this long is not arriving any more. */
  private static final long SILENCE = TimeUnit.SECONDS.toNanos(5);

  private static final double SLOWER = 4;

  private final LongSupplier nanos;
  private volatile double bytesPerSecond = Double.POSITIVE_INFINITY;
  private volatile long lastFragment;

  ServerLink(LongSupplier nanos) {
    this.nanos = nanos;
    this.lastFragment = nanos.getAsLong() - SILENCE;
  }

  /** A slow answer has made progress. */
  void arriving() {
    lastFragment = nanos.getAsLong();
  }

  /** An answer has arrived. */
  void measured(long bytes, long tookNanos) {
    if (bytes >= MEASURABLE) {
      bytesPerSecond = bytes * 1e9 / tookNanos;
    }
  }

  /** As last measured; infinite before that. */
  double bytesPerSecond() {
    return bytesPerSecond;
  }

  /**
   * How long an exchange may take. While an answer is arriving, that may be a whole model for
   * another worker, on a link that has become slower; the very first may take any time.
   *
   * @param usual bytes that are expected to cross the link
   * @param whole the same without compression
   */
  double secondsFor(long usual, long whole) {
    if (nanos.getAsLong() - lastFragment >= SILENCE) {
      return usual / bytesPerSecond;
    }
    return Double.isInfinite(bytesPerSecond)
        ? Double.POSITIVE_INFINITY
        : SLOWER * whole / bytesPerSecond;
  }
}
