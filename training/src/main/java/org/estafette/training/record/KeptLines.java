package org.estafette.training.record;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Reduces a run's lines to a bounded number. It gets them from the last to the first, keeps the
 * newest pushes and events, adds up the older pushes, and thins out the progress points.
 */
final class KeptLines {
  /** So many of the newest pushes stay as they are. */
  static final int PUSHES = 5000;

  /** So many of the newest events of each kind stay. */
  private static final int EVENTS = 1000;

  /** The progress points are thinned out to so many whenever there are twice as many. */
  private static final int POINTS = 2500;

  /** A line, and how many came after it. */
  private record Line(long age, Metric metric) {}

  private final List<Line> lines = new ArrayList<>();
  private List<Line> points = new ArrayList<>();
  private final PushSums sums = new PushSums();
  private final Map<Object, Integer> events = new HashMap<>();
  private final Set<String> pushers = new HashSet<>();
  private final Set<String> located = new HashSet<>();

  private long age;
  private int pushes;
  private long omittedEvents;

  void add(Metric metric) {
    switch (metric) {
      case Metric.PushRecord push -> addPush(push);
      case Metric.ProgressPoint point -> addPoint(point);
      case Metric.WorkerEvent event -> addEvent(event);
      case Metric.RunEvent event -> {
        if (hasRoom(event.kind())) {
          keep(event);
        } else if (event.kind() != Metric.RunKind.CHECKPOINT) {
          omittedEvents++;
        }
      }
      case Metric.FaultRecord fault -> {
        if (hasRoom(fault.phase())) {
          keep(fault);
        }
      }
    }
  }

  private void addPush(Metric.PushRecord push) {
    // A worker's last round tells its speed and its loss.
    boolean itsLast = pushers.size() < PushSums.MAX_SUMS && pushers.add(push.worker());
    if (pushes < PUSHES || itsLast) {
      pushes = Math.min(PUSHES, pushes + 1);
      keep(push);
    } else {
      sums.add(push);
    }
  }

  private void addEvent(Metric.WorkerEvent event) {
    boolean itsMachine =
        event.machine() != null
            && located.size() < PushSums.MAX_SUMS
            && located.add(event.worker());
    if (!hasRoom(event.kind()) && !itsMachine) {
      omittedEvents++;
      return;
    }
    // The time that a restart has cost ends with the first push after it.
    keep(sums.remove(event.worker()));
    keep(event);
  }

  private void addPoint(Metric.ProgressPoint point) {
    points.add(new Line(age++, point));
    if (points.size() > 2 * POINTS) {
      points =
          new ArrayList<>(
              CurveThinning.of(
                      points.reversed(), line -> (Metric.ProgressPoint) line.metric(), POINTS)
                  .reversed());
    }
  }

  private boolean hasRoom(Object kind) {
    return events.merge(kind, 1, (count, _) -> Math.min(EVENTS, count) + 1) <= EVENTS;
  }

  private void keep(Metric metric) {
    lines.add(new Line(age++, metric));
  }

  private void keep(List<PushSum> finished) {
    finished.stream()
        .sorted(Comparator.comparingDouble(PushSum::firstSeconds).reversed())
        .forEach(sum -> keep(sum.line(sum.firstSeconds())));
  }

  /** The events of workers and of the run that were not kept, checkpoints aside. */
  long omittedEvents() {
    return omittedEvents;
  }

  /** What is kept, from the first line to the last. */
  List<Metric> finish() {
    keep(sums.all());
    sums.clear();
    return Stream.concat(lines.stream(), points.stream())
        .sorted(Comparator.comparingLong(Line::age).reversed())
        .map(Line::metric)
        .toList();
  }
}
