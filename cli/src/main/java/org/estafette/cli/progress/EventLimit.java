package org.estafette.cli.progress;

import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Keeps hundreds of workers that come and go from flooding the screen. Not thread-safe. */
final class EventLimit {
  static final int LINES = 30;
  static final long WINDOW_NANOS = 30_000_000_000L;

  private final Consumer<String> print;
  private final LongSupplier nanos;
  private long windowBegan;
  private int printed;
  private long omitted;

  EventLimit(Consumer<String> print, LongSupplier nanos) {
    this.print = print;
    this.nanos = nanos;
  }

  void event(String line) {
    tick();
    if (printed == 0) {
      windowBegan = nanos.getAsLong();
    }
    if (printed < LINES) {
      printed++;
      print.accept(line);
    } else {
      omitted++;
    }
  }

  void tick() {
    if (printed > 0 && nanos.getAsLong() - windowBegan >= WINDOW_NANOS) {
      flush();
    }
  }

  /** Says how many lines were left out. */
  void flush() {
    if (omitted > 0) {
      print.accept(
          "  and "
              + (omitted == 1 ? "1 more event" : omitted + " more events")
              + " of workers; the run's metrics.jsonl has all");
    }
    printed = 0;
    omitted = 0;
  }
}
