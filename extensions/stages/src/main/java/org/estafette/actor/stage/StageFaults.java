package org.estafette.actor.stage;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.estafette.fault.Fault;

/** The injected faults that slow one stage down or freeze it. Thread-safe. */
final class StageFaults {
  private static final long MAX_PARK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private volatile long frozenUntil = System.nanoTime();
  private volatile long slowUntil = frozenUntil;
  private volatile double factor = 1;

  void begin(Fault fault) {
    long until = System.nanoTime() + (long) (fault.seconds() * 1e9);
    if (fault instanceof Fault.Freeze) {
      frozenUntil = until;
    } else if (fault instanceof Fault.Slow slow) {
      factor = slow.factor();
      slowUntil = until;
    }
  }

  boolean frozen() {
    return System.nanoTime() - frozenUntil < 0;
  }

  /** Blocks while the stage is frozen, unless it is {@code over}. */
  void thaw(BooleanSupplier over) {
    while (frozen() && !over.getAsBoolean()) {
      LockSupport.parkNanos(MAX_PARK_NANOS);
    }
  }

  /** Draws out an operation that began at that {@link System#nanoTime}. */
  void stretch(long began, BooleanSupplier over) {
    long now = System.nanoTime();
    long until = now + Math.min(slowUntil - now, (long) ((now - began) * (factor - 1)));
    while (until - now > 0 && !over.getAsBoolean()) {
      LockSupport.parkNanos(Math.min(MAX_PARK_NANOS, until - now));
      now = System.nanoTime();
    }
  }
}
