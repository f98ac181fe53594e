package org.estafette.training.record;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A run's own history in a bounded number of lines, however long its log is. What a resume has
 * undone is left out. A short run has all its other lines; for a long one, see {@link KeptLines}.
 *
 * @param lines in the order of the log
 * @param omittedEvents how many older events of workers and of the run it lacks
 */
public record MetricsDigest(List<Metric> lines, long omittedEvents) {
  /** Reading less than this takes no longer than reading a saved digest. */
  private static final long WORTH_SAVING = 16_000_000;

  public MetricsDigest {
    lines = List.copyOf(lines);
  }

  /**
   * Reads a log, even while it is being written. A missing one has no lines.
   *
   * @throws IOException if it cannot be read, or a line other than the last is damaged
   */
  static MetricsDigest of(Path log) throws IOException {
    return read(log, OwnLines.ALL);
  }

  /** The same for a run that goes on from a checkpoint of that time. */
  public static List<Metric> upTo(Path log, double seconds) throws IOException {
    return read(log, seconds).lines().stream().filter(line -> line.seconds() <= seconds).toList();
  }

  List<Metric.ProgressPoint> progress() {
    return lines.stream()
        .filter(Metric.ProgressPoint.class::isInstance)
        .map(Metric.ProgressPoint.class::cast)
        .toList();
  }

  /** Whether the run was resumed after it had last stopped. */
  boolean resumedSinceItStopped() {
    for (Metric line : lines.reversed()) {
      if (line instanceof Metric.RunEvent e && e.kind() == Metric.RunKind.STOPPING) {
        return false;
      }
      if (OwnLines.isResume(line)) {
        return true;
      }
    }
    return false;
  }

  private static MetricsDigest read(Path log, double until) throws IOException {
    if (!Files.exists(log)) {
      return new MetricsDigest(List.of(), 0);
    }
    SavedDigest saved = SavedDigest.of(log);
    OwnLines own = new OwnLines(until);
    KeptLines kept = new KeptLines();
    try (BackwardLines lines = new BackwardLines(log)) {
      long size = lines.start();
      long omitted = 0;
      while (true) {
        if (saved != null && saved.standsFor(lines.start(), own.until())) {
          saved.digest().lines().reversed().stream().filter(own::counts).forEach(kept::add);
          omitted = saved.digest().omittedEvents();
          break;
        }
        if (!lines.previous()) {
          break;
        }
        Metric metric = lines.metric();
        if (metric != null && own.counts(metric)) {
          kept.add(metric);
        }
      }
      MetricsDigest digest = new MetricsDigest(kept.finish(), omitted + kept.omittedEvents());
      if (size - lines.start() >= WORTH_SAVING) {
        SavedDigest.save(log, size, until, digest);
      }
      return digest;
    }
  }
}
