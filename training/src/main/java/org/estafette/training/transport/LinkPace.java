package org.estafette.training.transport;

import java.util.concurrent.TimeUnit;

/**
 * Follows the round trips of a link. They say how long to wait for an acknowledgement, and how many
 * bytes keep the link busy without a long queue, in which acknowledgements would wait too.
 */
final class LinkPace {
  private static final long MIN_WINDOW = 2L * PacketFrames.MAX_BYTES;
  private static final long MAX_WINDOW = (long) PacketFrames.WINDOW * PacketFrames.MAX_BYTES;
  private static final long TOLERATED_QUEUE = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long MIN_TIMEOUT = TimeUnit.MILLISECONDS.toNanos(30);
  private static final long MAX_BACKOFF = TimeUnit.SECONDS.toNanos(1);

  private long shortest = Long.MAX_VALUE / 4;
  private long smoothed;
  private long window = 2 * MIN_WINDOW;

  /** Records an answer that has acknowledged that many bytes. */
  void answered(long roundTripNanos, long bytes) {
    shortest = Math.min(shortest, roundTripNanos);
    smoothed = smoothed == 0 ? roundTripNanos : smoothed + (roundTripNanos - smoothed) / 8;
    boolean queued = roundTripNanos > 2 * shortest + TOLERATED_QUEUE;
    window = Math.clamp(window + (queued ? -bytes / 2 : bytes), MIN_WINDOW, MAX_WINDOW);
  }

  /** Bytes that may be under way. */
  long window() {
    return window;
  }

  /** The mean round trip in nanoseconds; 0 before the first. */
  long roundTrip() {
    return smoothed;
  }

  /** Nanoseconds to wait for an answer, after that many polls in a row have had none. */
  long timeout(int polls) {
    long first = Math.max(MIN_TIMEOUT, 2 * smoothed);
    return Math.min(MAX_BACKOFF, first << Math.min(polls, 8));
  }
}
