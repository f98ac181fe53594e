package org.estafette.actor.https;

/** Enforces a rate. Times are in nanoseconds. Not thread-safe. */
final class TokenBucket {
  private final PortLimits.Rate rate;
  private double tokens;
  private long filled;

  TokenBucket(PortLimits.Rate rate, long now) {
    this.rate = rate;
    this.tokens = rate.burst();
    this.filled = now;
  }

  boolean isEmpty(long now) {
    tokens = Math.min(rate.burst(), tokens + (now - filled) / 1e9 * rate.perSecond());
    filled = now;
    return tokens < 1;
  }

  boolean take(long now) {
    if (isEmpty(now)) {
      return false;
    }
    tokens--;
    return true;
  }
}
