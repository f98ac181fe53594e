package org.estafette.training.record;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Answers questions about the end of a log of metrics without reading the rest. */
public final class MetricsEnd {
  private MetricsEnd() {}

  /**
   * Shows the lines from the last to the first, including those that a resume has undone, for as
   * long as {@code wantsMore} says so.
   *
   * @throws IOException if the log cannot be read, or one of these lines is damaged
   */
  public static void read(Path log, Predicate<Metric> wantsMore) throws IOException {
    if (!Files.exists(log)) {
      return;
    }
    try (BackwardLines lines = new BackwardLines(log)) {
      while (lines.previous()) {
        Metric metric = lines.metric();
        if (metric != null && !wantsMore.test(metric)) {
          return;
        }
      }
    }
  }

  /** The newest progress point that counts and passes the test. */
  public static Optional<Metric.ProgressPoint> lastPoint(
      Path log, Predicate<Metric.ProgressPoint> wanted) throws IOException {
    OwnLines own = new OwnLines(OwnLines.ALL);
    Metric.@Nullable ProgressPoint[] found = {null};
    read(
        log,
        metric -> {
          if (own.counts(metric) && metric instanceof Metric.ProgressPoint p && wanted.test(p)) {
            found[0] = p;
          }
          return found[0] == null;
        });
    return Optional.ofNullable(found[0]);
  }

  /** The last progress point with the newest validation, as a list of one; empty if it has none. */
  static List<Metric> lastValidated(Path log) throws IOException {
    Metric.ProgressPoint last = lastPoint(log, _ -> true).orElse(null);
    return last == null
        ? List.of()
        : List.of(
            lastPoint(log, Metric.ProgressPoint::hasValidation)
                .map(last::validatedAs)
                .orElse(last));
  }

  /**
   * The time of the last point that a model has, or the given one if that is later. A final model
   * is validated after it is saved, and that point is to stay on the curve.
   */
  public static double afterValidation(Path log, long version, double saved) throws IOException {
    return lastPoint(log, point -> point.version() <= version)
        .filter(point -> point.version() == version)
        .map(point -> Math.max(saved, point.seconds()))
        .orElse(saved);
  }

  /** Copies a log as it was at that second. */
  public static void copyUpTo(Path log, double seconds, Path copy) throws IOException {
    long length = lengthAt(log, seconds);
    try (FileChannel source = FileChannel.open(log);
        FileChannel target =
            FileChannel.open(copy, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      for (long done = 0, step = 1; done < length && step > 0; done += step) {
        step = source.transferTo(done, length - done, target);
      }
    }
  }

  private static long lengthAt(Path log, double seconds) throws IOException {
    try (BackwardLines lines = new BackwardLines(log)) {
      while (lines.previous()) {
        Metric metric = lines.metric();
        if (metric != null && metric.seconds() <= seconds) {
          return lines.end();
        }
      }
    }
    return 0;
  }
}
