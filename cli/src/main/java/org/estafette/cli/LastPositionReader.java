package org.estafette.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.estafette.actor.server.ResumePosition;
import org.estafette.training.record.Metric;
import org.estafette.training.record.MetricsLog;

/**
 * Derives from a run's metrics the position that its earlier servers reached: each event is logged
 * before it takes effect. Only progress points contain the version; between two points, each
 * applied push adds 1.
 */
final class LastPositionReader implements Consumer<Metric> {
  private ResumePosition furthest = ResumePosition.START;
  private long version;

  private LastPositionReader() {}

  static ResumePosition read(Path metrics) throws IOException {
    LastPositionReader reader = new LastPositionReader();
    MetricsLog.read(metrics, reader);
    return reader.furthest;
  }

  @Override
  public void accept(Metric metric) {
    if (metric instanceof Metric.ProgressPoint p) {
      version = p.version();
    } else if (metric instanceof Metric.PushRecord p && p.outcome() != Metric.PushStatus.REFUSED) {
      version++;
    }
    furthest = furthest.max(metric.seconds(), version);
  }
}
