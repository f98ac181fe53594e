package org.estafette.training.transport;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Estimates the throughput of the link to the server from its answers. Thread-safe. */
final class ServerLink {
  /** Shorter frames say little about throughput. */
  private static final long MIN_MEASURED_BYTES = 1 << 18;

  /** A frame without progress for this long is considered stalled. */
  private static final long STALL_TIMEOUT = TimeUnit.SECONDS.toNanos(5);

  private static final double MAX_SLOWDOWN = 4;

  private final LongSupplier nanos;
  private volatile double bytesPerSecond = Double.POSITIVE_INFINITY;
  private volatile long lastFragment;
  private final Queue<Long> queuedAt = new ArrayDeque<>();
  private long lastQueued;

  ServerLink(LongSupplier nanos) {
    this.nanos = nanos;
    this.lastFragment = nanos.getAsLong() - STALL_TIMEOUT;
  }

  /** Another fragment of an answer has arrived. */
  void arriving() {
    lastFragment = nanos.getAsLong();
  }

  /** An answer has arrived. */
  void measured(long bytes, long tookNanos) {
    if (bytes >= MIN_MEASURED_BYTES) {
      bytesPerSecond = bytes * 1e9 / tookNanos;
    }
  }

  /** A push is handed to the channel; {@link #pushLeft} must follow. */
  synchronized void pushQueued() {
    queuedAt.add(nanos.getAsLong());
  }

  /** The oldest push in the channel has left, or could not be sent. */
  synchronized void pushLeft() {
    lastQueued = nanos.getAsLong() - queuedAt.remove();
  }

  /** How long the last push took to leave, or the oldest one has been waiting if that is longer. */
  synchronized double queuedSeconds() {
    Long oldest = queuedAt.peek();
    return Math.max(lastQueued, oldest == null ? 0 : nanos.getAsLong() - oldest) / 1e9;
  }

  /** The last measured throughput; infinite before the first measurement. */
  double bytesPerSecond() {
    return bytesPerSecond;
  }

  /**
   * How long an exchange may take. An answer in transit may be an uncompressed model for another
   * worker, on a link that has slowed down. The first answer has no time limit.
   *
   * @param expectedBytes bytes that are expected to cross the link
   * @param plainBytes their size without compression
   */
  double secondsFor(long expectedBytes, long plainBytes) {
    if (nanos.getAsLong() - lastFragment >= STALL_TIMEOUT) {
      return expectedBytes / bytesPerSecond;
    }
    return Double.isInfinite(bytesPerSecond)
        ? Double.POSITIVE_INFINITY
        : MAX_SLOWDOWN * plainBytes / bytesPerSecond;
  }
}
