package org.estafette.cli.progress;

import java.io.PrintStream;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.estafette.notice.LiveLine;
import org.jspecify.annotations.Nullable;

/** One line that is updated in place. Messages are printed above it. */
final class TerminalProgress extends ProgressDisplay {
  private static final long DRAW_NANOS = 100_000_000;

  private final LiveLine line;
  private final ProgressLine.Style style;
  private @Nullable ProgressView view;
  private long drawnAt;
  private boolean closed;

  TerminalProgress(
      PrintStream out,
      Detail detail,
      long targetTokens,
      IntSupplier columns,
      LongSupplier nanos,
      ProgressLine.Style style) {
    super(detail, targetTokens, nanos);
    this.line = new LiveLine(out, columns, nanos);
    this.style = style;
  }

  @Override
  void update(ProgressView next) {
    view = next;
    if (!closed && (!line.drawn() || nanos.getAsLong() - drawnAt >= DRAW_NANOS)) {
      draw();
    }
  }

  @Override
  public synchronized void activity(String word) {
    super.activity(word);
    if (line.drawn()) {
      draw();
    }
  }

  @Override
  public synchronized void message(String text) {
    line.message(text);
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
      String note = note();
      line.draw(
          columns -> ProgressLine.terminal(shown, detail, columns - note.length(), style) + note);
      drawnAt = nanos.getAsLong();
    }
  }
}
