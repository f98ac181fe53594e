package org.estafette.actor.https;

import java.net.InetAddress;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/** Reports refused connections in at most one line a minute. Thread-safe. */
final class Refusals {
  private static final long PAUSE = Duration.ofMinutes(1).toNanos();

  private final LongSupplier clock;
  private final Consumer<String> log;
  private long reported;
  private long count;
  private @Nullable InetAddress lastAddress;
  private String lastReason = "";

  /**
   * @param clock in nanoseconds
   */
  Refusals(LongSupplier clock, Consumer<String> log) {
    this.clock = clock;
    this.log = log;
    this.reported = clock.getAsLong() - PAUSE;
  }

  /**
   * @param reason our own words, never the peer's
   */
  synchronized void add(InetAddress address, String reason) {
    count++;
    lastAddress = address;
    lastReason = reason;
  }

  synchronized void report() {
    long now = clock.getAsLong();
    if (count == 0 || lastAddress == null || now - reported < PAUSE) {
      return;
    }
    log.accept(
        Texts.format(
            "the gateway refused %s from %s: %s",
            count == 1 ? "a connection" : count + " connections, the last one",
            lastAddress.getHostAddress(),
            lastReason));
    reported = now;
    count = 0;
  }
}
