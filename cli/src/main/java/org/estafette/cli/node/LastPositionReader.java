package org.estafette.cli.node;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Predicate;
import org.estafette.actor.server.ResumePosition;
import org.estafette.training.record.Metric;
import org.estafette.training.record.MetricsEnd;

/**
 * Derives from a run's metrics the position that its earlier servers reached: each event is logged
 * before it takes effect. Only progress points contain the version; between two points, each
 * applied push adds 1.
 */
final class LastPositionReader implements Predicate<Metric> {
  /** Servers that died before so many lines have long been overtaken. */
  private static final int LINES = 10_000;

  private ResumePosition furthest = ResumePosition.START;
  private long laterPushes;
  private long lines;

  private LastPositionReader() {}

  static ResumePosition read(Path metrics) throws IOException {
    LastPositionReader reader = new LastPositionReader();
    MetricsEnd.read(metrics, reader);
    return reader.furthest.max(0, reader.laterPushes);
  }

  /** Takes the lines from the last to the first, and returns whether it needs more. */
  @Override
  public boolean test(Metric metric) {
    lines++;
    furthest = furthest.max(metric.seconds(), 0);
    if (metric instanceof Metric.ProgressPoint p) {
      furthest = furthest.max(0, p.version() + laterPushes);
      laterPushes = 0;
      return lines < LINES;
    }
    if (metric instanceof Metric.PushRecord p && p.outcome() != Metric.PushStatus.REFUSED) {
      laterPushes += p.count();
    }
    return true;
  }
}
