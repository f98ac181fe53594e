package org.estafette.notice;

import java.io.PrintStream;
import java.time.Duration;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.estafette.platform.Platform;

/**
 * Shows a long task: in a terminal as one line that is updated, elsewhere as a line now and then.
 */
public final class ProgressPrinter {
  private static final long IN_PLACE_NANOS = Duration.ofMillis(200).toNanos();
  private static final long PLAIN_NANOS = Duration.ofSeconds(10).toNanos();

  private final PrintStream out;
  private final LiveLine line;
  private final boolean inPlace;
  private final LongSupplier nanos;
  private long printedAt;

  /**
   * @param plain whether to update no line even in a terminal
   */
  public ProgressPrinter(PrintStream out, boolean plain) {
    this(
        out,
        !plain && Platform.current().terminal().isInteractive(),
        Platform.current().terminal()::columns,
        System::nanoTime);
  }

  ProgressPrinter(PrintStream out, boolean inPlace, IntSupplier columns, LongSupplier nanos) {
    this.out = out;
    this.line = new LiveLine(out, columns, nanos);
    this.inPlace = inPlace;
    this.nanos = nanos;
    this.printedAt = nanos.getAsLong();
  }

  /** Prints a line that stays. */
  public void line(Notice notice) {
    clear();
    out.println(notice.indented());
    printedAt = nanos.getAsLong();
  }

  /** Shows how far the task is, if the last line is old enough. Only then is the notice made. */
  public void progress(Supplier<Notice> notice) {
    if (nanos.getAsLong() - printedAt < (inPlace ? IN_PLACE_NANOS : PLAIN_NANOS)) {
      return;
    }
    if (inPlace) {
      String text = notice.get().indented();
      line.draw(columns -> text.substring(0, Math.min(text.length(), columns)));
      printedAt = nanos.getAsLong();
    } else {
      line(notice.get());
    }
  }

  /** Removes the line that is updated. */
  public void clear() {
    line.erase();
  }

  public Runnable pauseOthers() {
    return line.pauseOthers();
  }
}
