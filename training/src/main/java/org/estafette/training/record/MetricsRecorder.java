package org.estafette.training.record;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes a run's metrics at a bounded rate, whatever the number of workers and pushes. Every line
 * is written while its kind has an {@link Allowance} left. Beyond that, pushes are added up and
 * written as sums, and events are left out and counted. The log is never rewritten, because other
 * programs follow it. Thread-safe.
 *
 * <p>In a week of 604,800 seconds, that is at most 10 + 60.5 MB for pushes, 8 MB for the last sums,
 * and 3 + 3.7 MB for each of the five kinds of event: 112 MB. Progress points and commands are
 * always written: there is about a point a minute, and the user decides on the rest.
 */
public final class MetricsRecorder implements Consumer<Metric>, AutoCloseable {
  private static final long PUSH_BYTES = 10_000_000;
  private static final double PUSH_BYTES_PER_SECOND = 100;
  private static final long EVENT_BYTES = 3_000_000;
  private static final double EVENT_BYTES_PER_SECOND = 6;

  /** Events are written again once so much is saved up, or every other line would be a count. */
  private static final int BURST_BYTES = 4000;

  /** Each kind has its own allowance, so that a flood of one does not hide the others. */
  private enum EventKind {
    EVENTS_OF_WORKERS_AND_NODES,
    NOTES_ON_WORKERS,
    NOTES_ON_THE_RUN,
    EVENTS_OF_CHECKPOINTS,
    EVENTS_OF_FAULTS
  }

  private final MetricsLog log;
  private final Allowance pushAllowance;
  private final Map<EventKind, Allowance> allowances = new EnumMap<>(EventKind.class);
  private final Map<EventKind, Long> leftOut = new EnumMap<>(EventKind.class);
  private final PushSums sums = new PushSums();

  /** They wait for the first metric, so that a start that fails leaves the log as it was. */
  private final List<Metric> opening = new ArrayList<>();

  private double newestPush;
  private double newest;

  private MetricsRecorder(MetricsLog log, long bytes) {
    this.log = log;
    this.pushAllowance = new Allowance(PUSH_BYTES, PUSH_BYTES_PER_SECOND, bytes);
    for (EventKind kind : EventKind.values()) {
      allowances.put(kind, new Allowance(EVENT_BYTES, EVENT_BYTES_PER_SECOND, bytes));
    }
  }

  /** See {@link MetricsLog#open}. */
  public static MetricsRecorder open(Path file) throws IOException {
    long bytes = Files.exists(file) ? Files.size(file) : 0;
    return new MetricsRecorder(MetricsLog.open(file), bytes);
  }

  /**
   * Notes that the run goes on from a checkpoint, which undoes the lines after it.
   *
   * @param past the run's lines up to the checkpoint
   * @param unwritten what {@link #unwritten} gave for the checkpoint
   */
  public synchronized void goOnFrom(
      double seconds, long version, List<Metric> past, List<Metric.PushRecord> unwritten) {
    opening.add(OwnLines.start(seconds, version));
    // Sums are written all at once, so any line of a push that is as new shows that these were.
    double since = unwritten.isEmpty() ? 0 : Math.min(seconds, unwritten.getFirst().seconds());
    if (past.stream().noneMatch(m -> m instanceof Metric.PushRecord && m.seconds() >= since)) {
      PushSums saved = new PushSums();
      unwritten.forEach(saved::add);
      saved.all().forEach(sum -> opening.add(sum.line(seconds)));
    }
  }

  /** The sums that have no line yet. A checkpoint keeps them, so that a crash loses no count. */
  public synchronized List<Metric.PushRecord> unwritten() {
    return sums.all().stream().map(sum -> sum.line(newestPush)).toList();
  }

  @Override
  public synchronized void accept(Metric metric) {
    opening.forEach(log::append);
    opening.clear();
    newest = Math.max(newest, metric.seconds());
    EventKind kind = kindOf(metric);
    if (metric instanceof Metric.PushRecord push) {
      write(push);
    } else if (kind != null) {
      write(metric, kind);
    } else {
      log.append(metric);
    }
  }

  private void write(Metric.PushRecord push) {
    boolean allowed = pushAllowance.left(push.seconds()) > 0;
    newestPush = push.seconds();
    if (allowed && sums.isEmpty()) {
      pushAllowance.spend(log.append(push));
      return;
    }
    sums.add(push);
    if (allowed) {
      writeSums(push.seconds());
    }
  }

  private void writeSums(double seconds) {
    sums.all().forEach(sum -> pushAllowance.spend(log.append(sum.line(seconds))));
    sums.clear();
  }

  private void write(Metric event, EventKind kind) {
    Allowance allowance = Objects.requireNonNull(allowances.get(kind));
    if (allowance.left(event.seconds()) <= (leftOut.containsKey(kind) ? BURST_BYTES : 0)) {
      leftOut.merge(kind, 1L, Long::sum);
      return;
    }
    Long count = leftOut.remove(kind);
    if (count != null) {
      allowance.spend(log.append(note(event.seconds(), kind, count)));
    }
    allowance.spend(log.append(event));
  }

  private static Metric note(double seconds, EventKind kind, long count) {
    String what = kind.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    return new Metric.RunEvent(
        seconds, Metric.RunKind.NOTE, count + " " + what + " are left out to keep this file small");
  }

  /** Null for what is not an event that a run can repeat without end. */
  private static @Nullable EventKind kindOf(Metric metric) {
    return switch (metric) {
      case Metric.WorkerEvent e when e.kind() == Metric.Kind.NOTE -> EventKind.NOTES_ON_WORKERS;
      case Metric.WorkerEvent _ -> EventKind.EVENTS_OF_WORKERS_AND_NODES;
      case Metric.FaultRecord _ -> EventKind.EVENTS_OF_FAULTS;
      case Metric.RunEvent e ->
          switch (e.kind()) {
            case MEMBER -> EventKind.EVENTS_OF_WORKERS_AND_NODES;
            case CHECKPOINT, CHECKPOINT_FAILED -> EventKind.EVENTS_OF_CHECKPOINTS;
            case NOTE -> OwnLines.isStart(e) ? null : EventKind.NOTES_ON_THE_RUN;
            case PAUSED, RESUMED, CHANGED, STOPPING -> null;
          };
      case Metric.ProgressPoint _, Metric.PushRecord _ -> null;
    };
  }

  /** Writes the last sums and counts of a run that has ended, and waits until all is on disk. */
  public synchronized void finish() throws IOException {
    writeSums(newest);
    leftOut.forEach((kind, count) -> log.append(note(newest, kind, count)));
    leftOut.clear();
    log.sync();
  }

  /** Writes nothing more, since another server may have taken over. */
  @Override
  public void close() throws IOException {
    log.close();
  }
}
