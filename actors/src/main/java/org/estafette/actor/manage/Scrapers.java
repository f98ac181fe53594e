package org.estafette.actor.manage;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Knows when each Prometheus that scrapes a run will come again. A coordinator that has ended stays
 * for that scrape, since its end would otherwise look like a death. Thread-safe.
 */
final class Scrapers {
  /** Prometheus sends this header. Nobody waits for other clients. */
  static final String HEADER = "X-Prometheus-Scrape-Timeout-Seconds";

  /** Prometheus's default, and the longest that is waited for. */
  private static final long INTERVAL = Duration.ofMinutes(1).toNanos();

  private static final long LATE = Duration.ofSeconds(3).toNanos();

  private record Visits(long last, long overdue) {}

  private final LongSupplier nanos;
  private final Map<String, Visits> awaited = new HashMap<>();

  Scrapers(LongSupplier nanos) {
    this.nanos = nanos;
  }

  synchronized void scraped(String who, boolean seesEnd) {
    long now = nanos.getAsLong();
    awaited.values().removeIf(visits -> now - visits.last() > INTERVAL + LATE);
    Visits before = awaited.remove(who);
    if (!seesEnd) {
      long interval = before == null ? INTERVAL : now - before.last();
      awaited.put(who, new Visits(now, now + interval + LATE));
    }
    notifyAll();
  }

  /** The nanoseconds until all who have not seen the end are overdue. */
  synchronized long left() {
    long now = nanos.getAsLong();
    return awaited.values().stream().mapToLong(v -> v.overdue() - now).reduce(0, Math::max);
  }

  synchronized void await() {
    try {
      for (long left = left(); left > 0; left = left()) {
        TimeUnit.NANOSECONDS.timedWait(this, left);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
