package org.estafette.algorithm.method;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Durations as HOCON writes them, such as 30s or 1.5 hours, but in seconds if there is no unit. */
final class DurationText {
  private static final Pattern FORM =
      Pattern.compile("([-+]?(?:[0-9]+\\.?[0-9]*|\\.[0-9]+)(?:[eE][-+]?[0-9]+)?)\\s*([a-z]*)");

  private DurationText() {}

  /** Null if it is not a duration. */
  static @Nullable Duration parse(Object given) {
    Matcher m = FORM.matcher(String.valueOf(given).strip());
    TimeUnit unit = m.matches() ? unit(m.group(2)) : null;
    return unit == null
        ? null
        : Duration.ofNanos((long) (Double.parseDouble(m.group(1)) * unit.toNanos(1)));
  }

  private static @Nullable TimeUnit unit(String name) {
    return switch (name) {
      case "ns", "nano", "nanos", "nanosecond", "nanoseconds" -> TimeUnit.NANOSECONDS;
      case "us", "micro", "micros", "microsecond", "microseconds" -> TimeUnit.MICROSECONDS;
      case "ms", "milli", "millis", "millisecond", "milliseconds" -> TimeUnit.MILLISECONDS;
      case "", "s", "second", "seconds" -> TimeUnit.SECONDS;
      case "m", "minute", "minutes" -> TimeUnit.MINUTES;
      case "h", "hour", "hours" -> TimeUnit.HOURS;
      case "d", "day", "days" -> TimeUnit.DAYS;
      default -> null;
    };
  }
}
