package org.estafette.training.run;

import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/**
 * Measures the seconds of a run, or of one worker's participation. The clock stops while the run is
 * paused, so pauses do not count in what is measured with it: round durations, throughput, expected
 * arrivals, grace windows. Thread-safe.
 */
public final class PausableClock implements DoubleSupplier {
  private final LongSupplier nanos;
  private long began;
  private long stoppedAt;
  private boolean stopped;

  /** Starts the clock at {@code seconds}. */
  public PausableClock(double seconds) {
    this(seconds, System::nanoTime);
  }

  public PausableClock(double seconds, LongSupplier nanos) {
    this.nanos = nanos;
    this.began = nanos.getAsLong() - (long) (seconds * 1e9);
  }

  @Override
  public synchronized double getAsDouble() {
    return ((stopped ? stoppedAt : nanos.getAsLong()) - began) / 1e9;
  }

  public synchronized void stop() {
    if (!stopped) {
      stopped = true;
      stoppedAt = nanos.getAsLong();
    }
  }

  /** Restarts the clock; returns the seconds for which the clock was stopped. */
  public synchronized double start() {
    if (!stopped) {
      return 0;
    }
    stopped = false;
    long pausedNanos = nanos.getAsLong() - stoppedAt;
    began += pausedNanos;
    return pausedNanos / 1e9;
  }
}
