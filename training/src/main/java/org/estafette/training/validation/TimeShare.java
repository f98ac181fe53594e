package org.estafette.training.validation;

import java.util.function.LongSupplier;

/** Limits optional work to a small share of the time. */
final class TimeShare {
  private final double share;
  private final LongSupplier nanos;
  private final long began;
  private long spent;
  private long started;

  /**
   * @param share of the time since now, 0 … 1
   */
  TimeShare(double share, LongSupplier nanos) {
    this.share = share;
    this.nanos = nanos;
    this.began = nanos.getAsLong();
  }

  /** Whether the time spent so far is within the share. */
  boolean hasTimeLeft() {
    return spent <= share * (nanos.getAsLong() - began);
  }

  void start() {
    started = nanos.getAsLong();
  }

  void stop() {
    spent += nanos.getAsLong() - started;
  }
}
