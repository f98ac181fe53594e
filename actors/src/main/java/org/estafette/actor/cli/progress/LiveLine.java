package org.estafette.actor.cli.progress;

import java.io.PrintStream;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The last line of a terminal, which is redrawn in place, and the messages above it. */
final class LiveLine {
  private static final long MEASURE_NANOS = 5_000_000_000L;
  private static final String CLEAR = "\r\u001b[2K";

  private final PrintStream out;
  private final IntSupplier terminalColumns;
  private final LongSupplier nanos;
  private int columns;
  private long measuredAt;
  private @Nullable String shown;

  LiveLine(PrintStream out, IntSupplier columns, LongSupplier nanos) {
    this.out = out;
    this.terminalColumns = columns;
    this.nanos = nanos;
    this.columns = columns.getAsInt();
    this.measuredAt = nanos.getAsLong();
  }

  boolean drawn() {
    return shown != null;
  }

  /**
   * @param text makes the line for a number of columns
   */
  void draw(IntFunction<String> text) {
    long now = nanos.getAsLong();
    if (now - measuredAt >= MEASURE_NANOS) {
      columns = terminalColumns.getAsInt();
      measuredAt = now;
    }
    // One column stays free: some terminals wrap as soon as the last one is written.
    shown = text.apply(columns - 1);
    print(CLEAR + shown);
  }

  void message(String line) {
    String whole = line + System.lineSeparator();
    print(shown == null ? whole : CLEAR + whole + CLEAR + shown);
  }

  /** Leaves the line on the screen, and the cursor below it. */
  void keep() {
    end(System.lineSeparator());
  }

  void erase() {
    end(CLEAR);
  }

  private void end(String with) {
    if (shown != null) {
      shown = null;
      print(with);
    }
  }

  private void print(String text) {
    out.print(text);
    out.flush();
  }
}
