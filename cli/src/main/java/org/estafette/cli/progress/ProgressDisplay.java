package org.estafette.cli.progress;

import java.io.PrintStream;
import java.nio.charset.Charset;
import java.util.OptionalDouble;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.estafette.notice.Notice;
import org.estafette.platform.Platform;
import org.estafette.training.record.Metric;

/** Shows the progress of a run. Thread-safe. */
public interface ProgressDisplay extends AutoCloseable {
  /** Updates the displayed progress; not every call redraws it. */
  void update(Metric.ProgressPoint point);

  /** Changes the number of tokens at which the run ends; 0 if it has no end. */
  void target(long tokens);

  /** Changes the seconds that the run will still take; empty if they are unknown. */
  void expect(OptionalDouble seconds);

  /** Shows what the run does besides training, such as "validating"; nothing if it is empty. */
  void activity(String word);

  /** Prints a separate line, for example about a checkpoint that failed. */
  void message(String line);

  default void show(Notice notice) {
    message(notice.indented());
  }

  /** Prints a line about a worker, unless there have been too many of late: those are counted. */
  void event(String line);

  /** Shows the last point and leaves the cursor at the beginning of a line. */
  @Override
  void close();

  /**
   * The display for this process: in a terminal one line that is updated, otherwise or with {@code
   * plain} a new line every few seconds.
   *
   * @param out output stream
   * @param plain whether to print plain lines in a terminal, too
   * @param targetTokens tokens at which the run ends; 0 if it has no end
   */
  static ProgressDisplay of(PrintStream out, boolean plain, Detail detail, long targetTokens) {
    if (!plain && Platform.current().terminal().isInteractive()) {
      return terminal(
          out,
          detail,
          targetTokens,
          Platform.current().terminal()::columns,
          System::nanoTime,
          System.getenv("NO_COLOR") == null);
    }
    return plain(out, detail, targetTokens, System::nanoTime);
  }

  /** Whether this process may print in colour. */
  static boolean hasColours() {
    return Platform.current().terminal().isInteractive() && System.getenv("NO_COLOR") == null;
  }

  /**
   * One line that is updated.
   *
   * @param columns returns the terminal's width; called from time to time
   * @param nanos a clock
   * @param colour whether to use colours
   */
  static ProgressDisplay terminal(
      PrintStream out,
      Detail detail,
      long targetTokens,
      IntSupplier columns,
      LongSupplier nanos,
      boolean colour) {
    Charset charset = out.charset();
    boolean unicode = charset.canEncode() && charset.newEncoder().canEncode("█░▏");
    return new TerminalProgress(
        out, detail, targetTokens, columns, nanos, new ProgressLine.Style(unicode, colour));
  }

  /** Plain lines: one every few seconds, and one for each validation. */
  static ProgressDisplay plain(
      PrintStream out, Detail detail, long targetTokens, LongSupplier nanos) {
    return new PlainProgress(out, detail, targetTokens, nanos);
  }
}
