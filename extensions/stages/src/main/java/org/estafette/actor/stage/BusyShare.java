package org.estafette.actor.stage;

import java.util.function.LongSupplier;

/** The share of its recent time in which a stage has computed. Thread-safe. */
final class BusyShare {
  /** The time constant of the moving average, which spans several steps of a large model. */
  private static final double MEMORY_NANOS = 30e9;

  private final LongSupplier nanos;
  private long countedAt;
  private double busy;
  private double all;
  private boolean working;
  private boolean begun;

  BusyShare(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /** Forgets the past. Counting begins again with the next work. */
  synchronized void reset() {
    busy = 0;
    all = 0;
    begun = false;
    working = false;
  }

  synchronized void working(boolean now) {
    count();
    working = now;
    begun |= now;
  }

  synchronized boolean working() {
    return working;
  }

  /** NaN before the first work. */
  synchronized double share() {
    count();
    return busy / all;
  }

  private void count() {
    long now = nanos.getAsLong();
    if (begun) {
      double fresh = -Math.expm1((countedAt - now) / MEMORY_NANOS);
      busy += ((working ? 1 : 0) - busy) * fresh;
      all += (1 - all) * fresh;
    }
    countedAt = now;
  }
}
