package org.estafette.training.monitor;

import java.util.function.LongSupplier;

/**
 * The loss that is shown while a round lasts. To learn a step's loss, a worker may have to wait for
 * its GPU, so it asks only now and then, and never in a short round.
 */
public final class RoundLoss {
  private static final long NANOS_BETWEEN_REQUESTS = 2_000_000_000L;

  private final LongSupplier nanos;
  private long askedAt;
  private double sum;
  private double weights;
  private boolean complete;

  public RoundLoss(LongSupplier nanos) {
    this.nanos = nanos;
  }

  public void begin() {
    askedAt = nanos.getAsLong();
    sum = 0;
    weights = 0;
    complete = true;
  }

  /** Whether the next step should tell its loss. */
  public boolean asks() {
    long now = nanos.getAsLong();
    boolean due = now - askedAt >= NANOS_BETWEEN_REQUESTS;
    askedAt = due ? now : askedAt;
    return due;
  }

  /** {@code loss} is NaN if the step has not reported it. */
  public void add(double loss, double weight) {
    complete &= !Double.isNaN(loss);
    if (!Double.isNaN(loss)) {
      sum += weight * loss;
      weights += weight;
    }
  }

  /**
   * The terms of which {@link #mean} is the exact mean, or 0 if it is a sample. The run takes
   * differences of exact means, which would magnify a sample's error.
   */
  public long exactFor(long terms) {
    return complete ? terms : 0;
  }

  /** The mean of those that were told; NaN before the first. */
  public double mean() {
    return sum / weights;
  }
}
