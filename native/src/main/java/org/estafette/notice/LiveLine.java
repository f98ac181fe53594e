package org.estafette.notice;

import java.io.PrintStream;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The last line of a terminal, which is redrawn in place, and the messages above it. */
public final class LiveLine {
  private static final long MEASURE_NANOS = 5_000_000_000L;
  private static final String CLEAR = "\r\u001b[2K";

  /** Guards the terminal, of which a process has one. */
  private static final Object SCREEN = new Object();

  /** The line that is on the screen, if any. */
  private static @Nullable LiveLine visible;

  /** The only line that may be drawn; null if all may. */
  private static @Nullable LiveLine sole;

  private final PrintStream out;
  private final IntSupplier terminalColumns;
  private final LongSupplier nanos;
  private int columns;
  private long measuredAt;
  private @Nullable String shown;

  public LiveLine(PrintStream out, IntSupplier columns, LongSupplier nanos) {
    this.out = out;
    this.terminalColumns = columns;
    this.nanos = nanos;
  }

  /**
   * Erases the line that this process updates, and lets only this one be drawn, so that a question
   * can be asked there. Messages are still printed.
   *
   * @return ends that
   */
  Runnable pauseOthers() {
    synchronized (SCREEN) {
      sole = this;
      if (visible != null) {
        visible.print(CLEAR, false);
      }
    }
    return () -> {
      synchronized (SCREEN) {
        sole = null;
      }
    };
  }

  private boolean isPaused() {
    return sole != null && !equals(sole);
  }

  public boolean drawn() {
    return shown != null;
  }

  /**
   * @param text makes the line for a number of columns
   */
  public void draw(IntFunction<String> text) {
    long now = nanos.getAsLong();
    if (columns == 0 || now - measuredAt >= MEASURE_NANOS) {
      columns = terminalColumns.getAsInt();
      measuredAt = now;
    }
    // One column stays free: some terminals wrap as soon as the last one is written.
    shown = text.apply(columns - 1);
    synchronized (SCREEN) {
      if (!isPaused()) {
        print(CLEAR + shown, true);
      }
    }
  }

  public void message(String line) {
    String whole = line + System.lineSeparator();
    synchronized (SCREEN) {
      if (isPaused()) {
        print(System.lineSeparator() + whole, false); // The last line is somebody else's.
      } else {
        print(shown == null ? whole : CLEAR + whole + CLEAR + shown, shown != null);
      }
    }
  }

  /** Leaves the line on the screen, and the cursor below it. */
  public void keep() {
    end(System.lineSeparator());
  }

  public void erase() {
    end(CLEAR);
  }

  private void end(String with) {
    if (shown != null) {
      shown = null;
      synchronized (SCREEN) {
        if (!isPaused()) {
          print(with, false);
        }
      }
    }
  }

  private void print(String text, boolean endsWithLine) {
    visible = endsWithLine ? this : null;
    out.print(text);
    out.flush();
  }
}
