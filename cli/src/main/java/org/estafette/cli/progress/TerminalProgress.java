package org.estafette.cli.progress;

import java.io.PrintStream;
import java.util.OptionalDouble;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.estafette.notice.LiveLine;
import org.estafette.training.record.Metric;
import org.jspecify.annotations.Nullable;

/** One line that is updated in place. Messages are printed above it. */
final class TerminalProgress implements ProgressDisplay {
  private static final long DRAW_NANOS = 100_000_000;

  private final LiveLine line;
  private final Detail detail;
  private final ProgressState state;
  private final LongSupplier nanos;
  private final ProgressLine.Style style;
  private final EventLimit events;
  private @Nullable ProgressView view;
  private String activity = "";
  private long drawnAt;
  private boolean closed;

  TerminalProgress(
      PrintStream out,
      Detail detail,
      long targetTokens,
      IntSupplier columns,
      LongSupplier nanos,
      ProgressLine.Style style) {
    this.line = new LiveLine(out, columns, nanos);
    this.state = new ProgressState(targetTokens);
    this.nanos = nanos;
    this.style = style;
    this.detail = detail;
    this.events = new EventLimit(line::message, nanos);
  }

  @Override
  public synchronized void update(Metric.ProgressPoint point) {
    events.tick();
    view = state.next(point);
    if (!closed && (!line.drawn() || nanos.getAsLong() - drawnAt >= DRAW_NANOS)) {
      draw();
    }
  }

  @Override
  public synchronized void target(long tokens) {
    state.target(tokens);
  }

  @Override
  public synchronized void expect(OptionalDouble seconds) {
    state.expect(seconds.orElse(Double.NaN));
  }

  @Override
  public synchronized void activity(String word) {
    activity = word;
    if (line.drawn()) {
      draw();
    }
  }

  @Override
  public synchronized void message(String text) {
    line.message(text);
  }

  @Override
  public synchronized void event(String text) {
    events.event(text);
  }

  @Override
  public synchronized void close() {
    events.flush();
    if (line.drawn()) {
      draw();
      line.keep();
    }
    closed = true;
  }

  private void draw() {
    ProgressView shown = view;
    if (shown != null) {
      String note = activity.isEmpty() ? "" : "  " + activity;
      line.draw(
          columns -> ProgressLine.terminal(shown, detail, columns - note.length(), style) + note);
      drawnAt = nanos.getAsLong();
    }
  }
}
