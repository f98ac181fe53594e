package org.estafette.actor.cli;

import java.util.Locale;
import java.util.Optional;
import org.estafette.actor.record.NumberFormats;

/** Says once how long a run will take, as soon as its speed has been measured. */
final class ExpectedTime {
  /** The first steps are left out, since the JVM still compiles their code. */
  private static final int WARM_UP_STEPS = 2;

  private static final int MEASURED_STEPS = 3;

  /** Progress is looked at twice a second, so a shorter time would be mostly rounding. */
  private static final double MEASURED_SECONDS = 5;

  private record Point(double seconds, long steps, long tokens) {}

  private long firstSteps = -1;
  private long lastSteps;
  private Optional<Point> from = Optional.empty();
  private boolean said;

  /**
   * The line for users, the first time that enough is known.
   *
   * @param steps of the run so far, with those before a resume
   * @param budget the tokens at which the run ends
   */
  Optional<String> next(double seconds, long steps, long tokens, long budget) {
    if (firstSteps < 0) {
      firstSteps = steps;
      lastSteps = steps;
    }
    // Only the moment at which a step ends says how long it took.
    if (said || steps <= lastSteps) {
      return Optional.empty();
    }
    lastSteps = steps;
    if (from.isEmpty()) {
      if (steps - firstSteps >= WARM_UP_STEPS) {
        from = Optional.of(new Point(seconds, steps, tokens));
      }
      return Optional.empty();
    }
    Point start = from.orElseThrow();
    double time = seconds - start.seconds();
    if (steps - start.steps() < MEASURED_STEPS
        || time < MEASURED_SECONDS
        || tokens <= start.tokens()
        || tokens >= budget) {
      return Optional.empty();
    }
    said = true;
    double speed = (tokens - start.tokens()) / time;
    return Optional.of(
        String.format(
            Locale.ROOT,
            "  time      about %s more, plus validation, at the %s tokens/s of the last %,d steps",
            rounded((budget - tokens) / speed),
            NumberFormats.count(speed),
            steps - start.steps()));
  }

  /** A few steps do not predict the seconds of an hour. */
  private static String rounded(double seconds) {
    if (seconds < 95) {
      return Math.max(1, Math.round(seconds / 10)) * 10 + " s";
    }
    if (seconds < 95 * 60) {
      return Math.round(seconds / 60) + " min";
    }
    return String.format(Locale.ROOT, seconds < 36_000 ? "%.1f h" : "%,.0f h", seconds / 3600);
  }
}
