package org.estafette.training.files;

import java.time.Duration;
import java.util.function.LongSupplier;

/** Says when a line of progress is due: ever more rarely, so that hours give few lines. */
final class Pace {
  private static final long FIRST = Duration.ofSeconds(3).toNanos();
  private static final long LONGEST = Duration.ofMinutes(5).toNanos();

  private final LongSupplier clock;
  private final long began;
  private long last;
  private long pause = FIRST;

  Pace(LongSupplier clock) {
    this.clock = clock;
    this.began = clock.getAsLong();
    this.last = began;
  }

  synchronized boolean isDue() {
    long now = clock.getAsLong();
    if (now - last < pause) {
      return false;
    }
    last = now;
    pause = Math.min(2 * pause, LONGEST);
    return true;
  }

  double seconds() {
    return Math.max(1, clock.getAsLong() - began) / 1e9;
  }
}
