package org.estafette.cache;

import java.util.Locale;
import org.estafette.notice.Texts;

/** Writes sizes and times for messages. */
public final class Sizes {
  private Sizes() {}

  /** For example 300 kB, 2.5 MB or 9.0 GB. */
  public static String bytes(long bytes) {
    if (bytes >= 1_000_000_000) {
      return Texts.format("%,.1f GB", bytes / 1e9);
    }
    if (bytes >= 1_000_000) {
      return String.format(Locale.ROOT, bytes < 100_000_000 ? "%.1f MB" : "%.0f MB", bytes / 1e6);
    }
    return Math.ceilDiv(bytes, 1000) + " kB";
  }

  /** The speed of so many bytes in that time, for example 9.3 MB/s. */
  public static String rate(long bytes, long nanos) {
    return bytes((long) (bytes * 1e9 / Math.max(1, nanos))) + "/s";
  }

  /** For example 2.5 s, 40 s or 60 min. */
  public static String seconds(double seconds) {
    if (seconds >= 120) {
      return Math.round(seconds / 60) + " min";
    }
    return String.format(Locale.ROOT, seconds < 10 ? "%.1f s" : "%.0f s", seconds);
  }
}
