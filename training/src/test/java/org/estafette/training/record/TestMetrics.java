package org.estafette.training.record;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.estafette.training.record.summary.Pushes;
import org.estafette.training.record.summary.Staleness;
import org.jspecify.annotations.Nullable;

/** Makes and reads the lines of a metrics log. */
public final class TestMetrics {
  private TestMetrics() {}

  /** The same point within unfinished rounds, whose validation is of a model with those tokens. */
  public static Metric.ProgressPoint within(Metric.ProgressPoint p, Long unpushed, Long validated) {
    return new Metric.ProgressPoint(
        p.seconds(),
        p.tokens(),
        p.localSteps(),
        p.trainLoss(),
        p.validationLoss(),
        null,
        p.tokensPerSecond(),
        p.version(),
        p.workers(),
        p.pushes(),
        p.staleness(),
        null,
        null,
        null,
        Map.of(),
        null,
        null,
        null,
        null,
        unpushed,
        validated);
  }

  /** A progress point of a run with a server, without the optional figures. */
  public static Metric.ProgressPoint progress(
      double seconds,
      long tokens,
      long localSteps,
      double trainLoss,
      @Nullable Double validationLoss,
      @Nullable Double validationAccuracy,
      double tokensPerSecond,
      long version,
      int workers,
      Pushes pushes,
      Staleness staleness) {
    return new Metric.ProgressPoint(
        seconds,
        tokens,
        localSteps,
        trainLoss,
        validationLoss,
        validationAccuracy,
        tokensPerSecond,
        version,
        workers,
        pushes,
        staleness,
        null,
        null,
        null,
        Map.of(),
        null,
        null,
        null,
        null,
        null,
        null);
  }

  /** All lines of a log. */
  public static List<Metric> read(Path file) throws IOException {
    List<Metric> metrics = new ArrayList<>();
    MetricsLog.read(file, metrics::add);
    return metrics;
  }
}
