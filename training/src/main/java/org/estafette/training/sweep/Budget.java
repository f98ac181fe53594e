package org.estafette.training.sweep;

import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.record.NumberFormats;
import org.jspecify.annotations.Nullable;

/**
 * When a sweep ends: at the first of two limits, of which one may be null.
 *
 * @param seconds of real time, after which no further trial begins
 */
public record Budget(@Nullable Integer trials, @Nullable Double seconds) {
  /** If the user gives none. */
  public static final Budget DEFAULT = new Budget(20, null);

  /** The tables and charts are written anew after each trial. */
  static final int MAX_TRIALS = 10_000;

  /** Checks {@code --trials} and {@code --time}, and returns null if neither is given. */
  public static @Nullable Budget of(@Nullable Integer trials, @Nullable String time) {
    if (trials != null && (trials < 1 || trials > MAX_TRIALS)) {
      throw new ConfigException("--trials " + trials + " (expected 1 … " + MAX_TRIALS + ")");
    }
    Double seconds = time == null ? null : Unit.SECONDS.read(time);
    if (time != null && (seconds == null || seconds <= 0)) {
      throw new ConfigException("--time " + time + " (expected a duration, such as 30m or 2h)");
    }
    return trials == null && seconds == null ? null : new Budget(trials, seconds);
  }

  /** Whether the trial with this number may begin, after trials have taken that long. */
  public boolean allows(int trial, double spent) {
    return trial <= (trials == null ? MAX_TRIALS : trials) && (seconds == null || spent < seconds);
  }

  /** Such as "20 trials or 30 min". */
  public String describe() {
    String count = trials == null ? "" : trials + (trials == 1 ? " trial" : " trials");
    String time = seconds == null ? "" : NumberFormats.duration(seconds);
    return count + (count.isEmpty() || time.isEmpty() ? "" : " or ") + time;
  }
}
