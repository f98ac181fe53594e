package org.estafette.training.record;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Tells which lines of a log still count, when they are shown to it from the last to the first. A
 * run that goes on from a checkpoint undoes what came after that checkpoint.
 */
final class OwnLines {
  /** No limit in seconds. JSON has no infinity. */
  static final double ALL = Double.MAX_VALUE;

  /** The run's note is optional. A server's comes some seconds after the checkpoint's time. */
  private static final Pattern START =
      Pattern.compile(
          "(?:the run|server of epoch \\d+) (?:begins|goes on from version (\\d{1,18}))");

  private static final String RESUME = "the run goes on from version ";

  private double until;
  private long version = Long.MAX_VALUE;
  private long tokens = Long.MAX_VALUE;
  private double nextPoint = ALL;

  /** {@code until} is the time of the checkpoint that the run will resume from, or {@link #ALL}. */
  OwnLines(double until) {
    this.until = until;
  }

  /** The line that undoes those before it with a later time. */
  static Metric.RunEvent start(double seconds, long version) {
    return new Metric.RunEvent(seconds, Metric.RunKind.NOTE, RESUME + version);
  }

  /** Whether {@link #start} has made the line. */
  static boolean isResume(Metric metric) {
    return metric instanceof Metric.RunEvent e && e.text().startsWith(RESUME);
  }

  /** Whether the line is that, or a server's first. */
  static boolean isStart(Metric metric) {
    return metric instanceof Metric.RunEvent e && START.matcher(e.text()).lookingAt();
  }

  /** The time after which the lines before this place are undone. */
  double until() {
    return until;
  }

  boolean counts(Metric metric) {
    boolean inTime = metric.seconds() <= until;
    return switch (metric) {
      case Metric.ProgressPoint point -> inTime && counts(point);
      case Metric.RunEvent event -> {
        limitBy(event);
        // Like faults, these tell why the run had to go on from a checkpoint, and with what.
        yield inTime
            || event.kind() == Metric.RunKind.STOPPING
            || event.kind() == Metric.RunKind.CHECKPOINT_FAILED
            || event.kind() == Metric.RunKind.CHANGED;
      }
      case Metric.FaultRecord _ -> true;
      case Metric.PushRecord _, Metric.WorkerEvent _ -> inTime;
    };
  }

  /** A run may also go back to an earlier model without a new start. */
  private boolean counts(Metric.ProgressPoint point) {
    if (point.version() > version || point.tokens() > tokens || point.seconds() > nextPoint) {
      return false;
    }
    tokens = point.tokens();
    nextPoint = point.seconds();
    return true;
  }

  private void limitBy(Metric.RunEvent event) {
    Matcher start = START.matcher(event.text());
    if (start.lookingAt()) {
      until = Math.min(until, event.seconds());
      version = Math.min(version, start.group(1) == null ? 0 : Long.parseLong(start.group(1)));
    }
  }
}
