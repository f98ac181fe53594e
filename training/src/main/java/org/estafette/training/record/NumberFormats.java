package org.estafette.training.record;

import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/** Formats numbers for users, in the same way for reports and the terminal. */
public final class NumberFormats {
  private NumberFormats() {}

  /** For example 950, 12,300, 6.00 M, 1.20 G. */
  public static String count(double value) {
    if (!Double.isFinite(value)) {
      return "–";
    }
    return Math.abs(value) < 99_999.5 ? Texts.format("%,.0f", value) : scaled(value);
  }

  /** For example "3 stale, 1 duplicate". */
  public static String counts(Map<String, Long> byName) {
    return byName.entrySet().stream()
        .map(e -> e.getValue() + " " + e.getKey())
        .collect(Collectors.joining(", "));
  }

  private static String scaled(double value) {
    String[] units = {"k", "M", "G", "T", "P"};
    double scaled = value / 1e3;
    int unit = 0;
    while (Math.abs(scaled) >= 999.5 && unit < units.length - 1) {
      scaled /= 1e3;
      unit++;
    }
    int decimals = Math.abs(scaled) < 9.995 ? 2 : Math.abs(scaled) < 99.95 ? 1 : 0;
    return String.format(Locale.ROOT, "%." + decimals + "f %s", scaled, units[unit]);
  }

  /** Four decimals (three significant digits from 1000 up), or a dash. */
  public static String loss(@Nullable Double value) {
    if (value == null || value.isNaN()) {
      return "–";
    }
    return Math.abs(value) < 1000 ? Texts.format("%.4f", value) : Texts.format("%.3g", value);
  }

  /** A share such as 54.1 %, or a dash. */
  public static String percent(@Nullable Double share) {
    return share == null || share.isNaN() ? "–" : Texts.format("%.1f %%", 100 * share);
  }

  /** For example 0.42 s, 8.4 s, 3 min 20 s, 1 h 02 min. */
  public static String duration(double seconds) {
    if (!Double.isFinite(seconds)) {
      return "–";
    }
    if (seconds < 1) {
      return Texts.format("%.2f s", seconds);
    }
    if (seconds < 59.95) {
      return Texts.format("%.1f s", seconds);
    }
    long rounded = Math.round(seconds);
    if (rounded < 3600) {
      return Texts.format("%d min %02d s", rounded / 60, rounded % 60);
    }
    if (rounded < 48 * 3600) {
      return Texts.format("%d h %02d min", rounded / 3600, rounded / 60 % 60);
    }
    return Texts.format("%d d %d h", rounded / 86_400, rounded / 3600 % 24);
  }

  /** For an estimate, which does not know the seconds of an hour: 40 s, 7 min, 2.5 h, 120 h. */
  public static String roughDuration(double seconds) {
    if (seconds < 95) {
      return Math.max(1, Math.round(seconds / 10)) * 10 + " s";
    }
    if (seconds < 95 * 60) {
      return Math.round(seconds / 60) + " min";
    }
    return String.format(Locale.ROOT, seconds < 36_000 ? "%.1f h" : "%,.0f h", seconds / 3600);
  }

  /** For example 0.3 ms, 48 ms, 1,250 ms. */
  static String milliseconds(double seconds) {
    return String.format(Locale.ROOT, seconds < 0.00995 ? "%.1f ms" : "%,.0f ms", 1e3 * seconds);
  }

  /** Bytes in GiB. */
  static String gibibytes(long bytes) {
    return Texts.format("%.0f GiB", bytes / (double) (1L << 30));
  }
}
