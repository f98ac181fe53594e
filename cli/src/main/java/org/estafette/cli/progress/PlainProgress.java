package org.estafette.cli.progress;

import java.io.PrintStream;
import java.util.OptionalDouble;
import java.util.function.LongSupplier;
import org.estafette.training.record.Metric;
import org.jspecify.annotations.Nullable;

/** Prints a line every few seconds if the run has moved on: for logs, pipes and {@code --plain}. */
final class PlainProgress implements ProgressDisplay {
  private static final long EVERY_NANOS = 5_000_000_000L;

  private final PrintStream out;
  private final Detail detail;
  private final ProgressState state;
  private final LongSupplier nanos;
  private final EventLimit events;
  private @Nullable ProgressView pending;
  private String activity = "";
  private Metric.@Nullable ProgressPoint printed;
  private long printedAt;

  PlainProgress(PrintStream out, Detail detail, long targetTokens, LongSupplier nanos) {
    this.out = out;
    this.detail = detail;
    this.state = new ProgressState(targetTokens);
    this.nanos = nanos;
    this.events = new EventLimit(this::message, nanos);
  }

  @Override
  public synchronized void update(Metric.ProgressPoint point) {
    events.tick();
    ProgressView view = state.next(point);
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
  }

  @Override
  public synchronized void message(String line) {
    out.println(line);
    out.flush();
  }

  @Override
  public synchronized void event(String line) {
    events.event(line);
  }

  @Override
  public synchronized void close() {
    events.flush();
    if (pending != null) {
      print(pending, nanos.getAsLong());
    }
  }

  private void print(ProgressView view, long now) {
    out.println(ProgressLine.plain(view, detail) + (activity.isEmpty() ? "" : "  " + activity));
    out.flush();
    pending = null;
    printed = view.point();
    printedAt = now;
  }
}
