package org.estafette.format.data.stream;

import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.estafette.format.download.Retries;

/**
 * Leaves most of a node's line to the pushes: what is fetched ahead of time takes turns, with a
 * pause after each. Thread-safe.
 */
final class LineShare {
  /** A pause is so many times as long as its turn, so turns take a quarter of the line's time. */
  private static final int YIELD = 3;

  private static final Duration POLL = Duration.ofMillis(20);

  private final LongSupplier nanos;
  private boolean taken;

  /** When the turn has begun, or else when the next one may. */
  private long time;

  LineShare(LongSupplier nanos) {
    this.nanos = nanos;
    this.time = nanos.getAsLong();
  }

  /**
   * Waits for a turn, which must be ended; false if the matter has become urgent and needs none.
   */
  boolean await(BooleanSupplier urgent) throws InterruptedIOException {
    while (!urgent.getAsBoolean()) {
      if (tryBegin()) {
        return true;
      }
      Retries.sleep(POLL);
    }
    return false;
  }

  synchronized boolean tryBegin() {
    long now = nanos.getAsLong();
    if (taken || now - time < 0) {
      return false;
    }
    taken = true;
    time = now;
    return true;
  }

  /**
   * @param used false if nothing has arrived, so that the line was idle anyway
   */
  synchronized void end(boolean used) {
    long now = nanos.getAsLong();
    time = now + (used ? YIELD * (now - time) : 0);
    taken = false;
  }
}
