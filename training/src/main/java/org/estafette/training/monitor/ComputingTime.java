package org.estafette.training.monitor;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;

/**
 * The time that one side's processor takes for an exchange. A busy core or a cold compiler only
 * ever adds to it, so the least of the latest few counts. Thread-safe.
 */
public final class ComputingTime {
  private static final int REMEMBERED = 3;

  private final Deque<Long> latest = new ArrayDeque<>();
  private long nanos;

  /** Adds work to the present exchange. */
  public synchronized void add(long moreNanos) {
    nanos += moreNanos;
  }

  /** Ends the present exchange. */
  public synchronized void next() {
    latest.add(nanos);
    nanos = 0;
    if (latest.size() > REMEMBERED) {
      latest.remove();
    }
  }

  /** 0 until a few exchanges have ended, since the first ones also allocate memory. */
  public synchronized double seconds() {
    return latest.size() < REMEMBERED ? 0 : Collections.min(latest) / 1e9;
  }
}
