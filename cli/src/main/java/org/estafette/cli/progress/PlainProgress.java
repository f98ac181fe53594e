package org.estafette.cli.progress;

import java.io.PrintStream;
import java.util.function.LongSupplier;
import org.estafette.training.record.Metric;
import org.jspecify.annotations.Nullable;

/** Prints a line every few seconds if the run has moved on: for logs, pipes and {@code --plain}. */
final class PlainProgress extends ProgressDisplay {
  private static final long EVERY_NANOS = 5_000_000_000L;

  private final PrintStream out;
  private @Nullable ProgressView pending;
  private Metric.@Nullable ProgressPoint printed;
  private long printedAt;

  PlainProgress(PrintStream out, Detail detail, long targetTokens, LongSupplier nanos) {
    super(detail, targetTokens, nanos);
    this.out = out;
  }

  @Override
  void update(ProgressView view) {
    Metric.ProgressPoint point = view.point();
    if (point.version() == 0 && point.localSteps() == 0) {
      return; // There is no progress to log yet, but the untrained model's loss is kept.
    }
    if (!point.hasValidation() && !isNew(point)) {
      return;
    }
    pending = view;
    long now = nanos.getAsLong();
    if (printed == null || now - printedAt >= EVERY_NANOS || point.hasValidation()) {
      print(view, now);
    }
  }

  private boolean isNew(Metric.ProgressPoint point) {
    Metric.ProgressPoint last = printed;
    return last == null
        || point.localSteps() != last.localSteps()
        || point.version() != last.version()
        || point.workers() != last.workers()
        || point.pushes().refusals() != last.pushes().refusals();
  }

  @Override
  public synchronized void message(String line) {
    out.println(line);
    out.flush();
  }

  @Override
  public synchronized void close() {
    events.flush();
    if (pending != null) {
      print(pending, nanos.getAsLong());
    }
  }

  private void print(ProgressView view, long now) {
    message(ProgressLine.plain(view, detail) + note());
    pending = null;
    printed = view.point();
    printedAt = now;
  }
}
