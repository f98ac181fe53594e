package org.estafette.channel;

import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.HighResolutionTimer;
import org.estafette.platform.Platform;
import org.jspecify.annotations.Nullable;

/**
 * How the channel's thread idles. For 100 µs after the last work it yields, so that it sees a reply
 * at once and a peer on the same core can run (spinning would prevent that). Then it sleeps,
 * doubling the time up to 1 ms, up to 5 ms after one second without work and up to 20 ms after
 * five. The training threads need the cores, and a wake-up costs them mostly the cache lines that
 * it evicts. A local send ends the sleep at once. A duty cycle looks at every stream, so a channel
 * with many of them sleeps longer.
 *
 * <p>A long frame on a slow line brings a packet every 100 µs or so, which would keep the thread
 * awake for the whole transfer. It then sleeps between batches of packets instead.
 */
final class AdaptiveIdleStrategy {
  private static final long YIELD_NANOS = 100_000;
  private static final long FIRST_SLEEP_NANOS = 10_000;
  private static final long LONG_SLEEP_NANOS = 1_000_000;
  private static final long SILENCE_NANOS = 1_000_000_000;
  private static final long SILENT_SLEEP_NANOS = 5_000_000;
  private static final long LONG_SILENCE_NANOS = 5_000_000_000L;
  private static final long LONGEST_SLEEP_NANOS = 20_000_000;

  /** A coordinator of 100 nodes has 200 streams, and so wakes every 10 ms. */
  private static final long SLEEP_NANOS_PER_STREAM = 50_000;

  /** Long frames trickle if they move fewer bytes than this in a period: 260 Mbit/s. */
  private static final long TRICKLE_BYTES = 320 << 10;

  private static final long PERIOD_NANOS = 10_000_000;

  /** Even the smallest socket buffers hold what trickles in meanwhile. */
  private static final long TRICKLE_SLEEP_NANOS = 1_000_000;

  private volatile @Nullable Thread sleeper;
  private long lastWork = System.nanoTime();
  private long sleep = FIRST_SLEEP_NANOS;
  private long periodBegan = lastWork;
  private long bytesBefore;
  private int slowPeriods;

  AdaptiveIdleStrategy() {
    // Aeron's own setting would reach only the process that runs the driver.
    if (Platform.current().machine().hasCoarseTimer()) {
      HighResolutionTimer.enable();
    }
  }

  /** Takes the total of the bytes that long frames have transferred so far. */
  void moved(long bytes, long now) {
    long since = bytes - bytesBefore;
    if (since >= TRICKLE_BYTES || now - periodBegan >= PERIOD_NANOS) {
      slowPeriods = since > 0 && since < TRICKLE_BYTES ? Math.min(2, slowPeriods + 1) : 0;
      periodBegan = now;
      bytesBefore = bytes;
    }
  }

  /** One slow period may only be the start or the end of a fast transfer. */
  boolean trickles() {
    return slowPeriods == 2;
  }

  /**
   * Yields, sleeps or returns at once.
   *
   * @param work fragments moved in this duty cycle
   * @param housekeeping work done by driver and client; it includes heartbeats of idle streams, so
   *     it skips this pause but does not reset the idle time
   * @param streams open streams in both directions
   * @param hasPendingWork checked again right before sleeping, so that no wake-up is lost
   */
  void idle(int work, int housekeeping, int streams, long now, BooleanSupplier hasPendingWork) {
    if (work > 0) {
      lastWork = now;
      sleep = FIRST_SLEEP_NANOS;
      return;
    }
    if (housekeeping > 0) {
      return;
    }
    long silence = now - lastWork;
    if (silence < YIELD_NANOS && !trickles()) {
      Thread.yield();
      return;
    }
    sleeper = Thread.currentThread();
    if (!hasPendingWork.getAsBoolean()) {
      LockSupport.parkNanos(this, trickles() ? Math.max(sleep, TRICKLE_SLEEP_NANOS) : sleep);
    }
    sleeper = null;
    long forStreams = Math.min(streams * SLEEP_NANOS_PER_STREAM, LONGEST_SLEEP_NANOS);
    sleep = Math.min(2 * sleep, Math.max(longest(silence), forStreams));
  }

  private static long longest(long silence) {
    if (silence < SILENCE_NANOS) {
      return LONG_SLEEP_NANOS;
    }
    return silence < LONG_SILENCE_NANOS ? SILENT_SLEEP_NANOS : LONGEST_SLEEP_NANOS;
  }

  /** Ends the sleep, if any. Called by any thread. */
  void wake() {
    Thread thread = sleeper;
    if (thread != null) {
      LockSupport.unpark(thread);
    }
  }
}
