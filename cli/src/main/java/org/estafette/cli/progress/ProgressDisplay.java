package org.estafette.cli.progress;

import java.io.PrintStream;
import java.nio.charset.Charset;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.estafette.notice.Notice;
import org.estafette.platform.Platform;
import org.estafette.training.record.Metric;
import org.estafette.training.record.summary.TaskScore;
import org.jspecify.annotations.Nullable;

/** Shows the progress of a run. Thread-safe. */
public abstract sealed class ProgressDisplay implements AutoCloseable
    permits PlainProgress, TerminalProgress {
  final Detail detail;
  final LongSupplier nanos;
  final EventLimit events;
  private String activity = "";
  private long targetTokens;
  private double eta = Double.NaN;

  /** The last point that had a validation loss. */
  private Metric.@Nullable ProgressPoint validated;

  private @Nullable TaskScore heldOut;

  ProgressDisplay(Detail detail, long targetTokens, LongSupplier nanos) {
    this.detail = detail;
    this.targetTokens = targetTokens;
    this.nanos = nanos;
    this.events = new EventLimit(this::message, nanos);
  }

  /** Updates the displayed progress; not every call redraws it. */
  public synchronized void update(Metric.ProgressPoint point) {
    events.tick();
    validated = point.validationLoss() == null ? validated : point;
    heldOut = point.heldOut() == null ? heldOut : point.heldOut();
    update(
        new ProgressView(
            point,
            validated == null ? null : validated.validationLoss(),
            validated == null ? null : validated.validationAccuracy(),
            validated == null ? Map.of() : validated.extras(),
            heldOut,
            targetTokens,
            eta));
  }

  abstract void update(ProgressView view);

  /** Changes the number of tokens at which the run ends; 0 if it has no end. */
  public synchronized void target(long tokens) {
    targetTokens = tokens;
  }

  /** Changes the seconds that the run will still take; empty if they are unknown. */
  public synchronized void expect(OptionalDouble seconds) {
    eta = seconds.orElse(Double.NaN);
  }

  /** Shows what the run does besides training, such as "validating"; nothing if it is empty. */
  public synchronized void activity(String word) {
    activity = word;
  }

  /** What ends the progress line. */
  String note() {
    return activity.isEmpty() ? "" : "  " + activity;
  }

  /** Prints a separate line, for example about a checkpoint that failed. */
  public abstract void message(String line);

  public void show(Notice notice) {
    message(notice.indented());
  }

  /** Prints a line about a worker, unless there have been too many of late: those are counted. */
  public synchronized void event(String line) {
    events.event(line);
  }

  /** Shows the last point and leaves the cursor at the beginning of a line. */
  @Override
  public abstract void close();

  /**
   * The display for this process: in a terminal one line that is updated, otherwise or with {@code
   * plain} a new line every few seconds.
   *
   * @param plain whether to print plain lines in a terminal, too
   * @param targetTokens tokens at which the run ends; 0 if it has no end
   */
  public static ProgressDisplay of(
      PrintStream out, boolean plain, Detail detail, long targetTokens) {
    if (!plain && Platform.current().terminal().isInteractive()) {
      IntSupplier columns = Platform.current().terminal()::columns;
      return terminal(out, detail, targetTokens, columns, System::nanoTime, hasColours());
    }
    return plain(out, detail, targetTokens, System::nanoTime);
  }

  /** Whether this process may print in colour. */
  public static boolean hasColours() {
    return Platform.current().terminal().isInteractive() && System.getenv("NO_COLOR") == null;
  }

  /**
   * One line that is updated.
   *
   * @param columns returns the terminal's width; called from time to time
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
  public static ProgressDisplay plain(
      PrintStream out, Detail detail, long targetTokens, LongSupplier nanos) {
    return new PlainProgress(out, detail, targetTokens, nanos);
  }
}
