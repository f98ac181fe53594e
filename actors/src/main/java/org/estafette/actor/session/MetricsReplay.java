package org.estafette.actor.session;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.estafette.training.record.Metric;
import org.estafette.training.record.MetricsLog;

/**
 * Reads the lines up to a checkpoint, skipping those that earlier resumes have rolled back. It
 * streams them, as the log of a long run may not fit into memory.
 */
final class MetricsReplay implements Consumer<Metric> {
  /**
   * A line at which time goes back: the run was resumed at that second, so preceding lines with a
   * later time are obsolete.
   */
  private record Rollback(long line, double seconds) {}

  private final List<Rollback> rollbacks = new ArrayList<>();
  private long lines;
  private double newest = Double.NEGATIVE_INFINITY;

  private MetricsReplay() {}

  /**
   * Reads the log twice.
   *
   * @param seconds when the checkpoint was taken
   * @param to receives the valid lines before that time
   * @throws UncheckedIOException if the log cannot be read, or a line other than the last is
   *     damaged
   */
  static void read(Path file, double seconds, Consumer<Metric> to) {
    try {
      MetricsReplay first = new MetricsReplay();
      MetricsLog.read(file, first);
      List<Rollback> bounds = first.bounds(seconds);
      long[] line = {0};
      int[] next = {0};
      MetricsLog.read(
          file,
          metric -> {
            while (next[0] < bounds.size() - 1 && bounds.get(next[0]).line() <= line[0]) {
              next[0]++;
            }
            line[0]++;
            if (metric.seconds() <= bounds.get(next[0]).seconds()) {
              to.accept(metric);
            }
          });
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void accept(Metric metric) {
    if (metric.seconds() < newest) {
      rollbacks.add(new Rollback(lines, metric.seconds()));
    }
    newest = metric.seconds();
    lines++;
  }

  /**
   * For each part of the log, the line where it ends and the second up to which its lines are
   * valid.
   */
  private List<Rollback> bounds(double seconds) {
    List<Rollback> bounds = new ArrayList<>();
    double limit = seconds;
    bounds.add(new Rollback(Long.MAX_VALUE, limit));
    for (Rollback r : rollbacks.reversed()) {
      limit = Math.min(limit, r.seconds());
      bounds.addFirst(new Rollback(r.line(), limit));
    }
    return bounds;
  }
}
