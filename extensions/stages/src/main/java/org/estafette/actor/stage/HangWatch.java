package org.estafette.actor.stage;

import java.util.function.LongSupplier;

/**
 * Tells a stage that hangs, as in a call of its GPU's driver, from one that is slow. A slow one
 * finishes a layer now and then, and uses its processor in between. Time is counted in ticks, so
 * that sleep does not count. Not thread-safe.
 */
final class HangWatch {
  /** How much longer it may take if it uses the processor, which a driver may also do to wait. */
  private static final int BUSY_FACTOR = 10;

  /** A stage may always take this many times as long as it has taken before. */
  private static final int MARGIN = 4;

  private final LongSupplier processorTime;
  private long limit;
  private long progress;
  private long used;
  private long still;
  private long unused;

  /**
   * @param timeout in ticks
   * @param processorTime of the stage's thread; negative if it is unknown
   */
  HangWatch(long timeout, LongSupplier processorTime) {
    this.limit = timeout;
    this.processorTime = processorTime;
  }

  /**
   * Counts a tick.
   *
   * @param occupied whether the stage has something to do
   * @param now a number that changes with each layer
   */
  void tick(boolean occupied, long now) {
    if (!occupied || now != progress) {
      // Bounded, so that a hang that has ended does not hide the next one for hours.
      limit = Math.max(limit, MARGIN * Math.min(still, limit));
      progress = now;
      still = 0;
      unused = 0;
      return;
    }
    long time = processorTime.getAsLong();
    still++;
    unused = time == used && time >= 0 ? unused + 1 : 0;
    used = time;
  }

  boolean hangs() {
    return unused >= limit || still >= BUSY_FACTOR * limit;
  }

  /** Ticks since the stage last made progress. */
  long still() {
    return still;
  }
}
