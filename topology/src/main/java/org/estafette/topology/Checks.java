package org.estafette.topology;

import com.google.errorprone.annotations.FormatMethod;
import java.util.Locale;

/** Refuses arguments. This module depends on no other, so it cannot use their preconditions. */
final class Checks {
  private Checks() {}

  @FormatMethod
  static void require(boolean condition, String format, Object... values) {
    if (!condition) {
      throw refusal(format, values);
    }
  }

  @FormatMethod
  static IllegalArgumentException refusal(String format, Object... values) {
    return new IllegalArgumentException(String.format(Locale.ROOT, format, values));
  }
}
