package org.estafette.notice;

import com.google.errorprone.annotations.FormatMethod;
import org.jspecify.annotations.Nullable;

/**
 * Preconditions. The values of a message are boxed even if the condition holds, so code that must
 * not allocate throws by itself.
 */
public final class Require {
  private Require() {}

  /** Throws an {@link IllegalArgumentException} unless the condition holds. */
  public static void argument(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }

  @FormatMethod
  public static void argument(boolean condition, String format, @Nullable Object... values) {
    if (!condition) {
      throw new IllegalArgumentException(Texts.format(format, values));
    }
  }

  /** Throws an {@link IllegalStateException} unless the condition holds. */
  public static void state(boolean condition, String message) {
    if (!condition) {
      throw new IllegalStateException(message);
    }
  }

  @FormatMethod
  public static void state(boolean condition, String format, @Nullable Object... values) {
    if (!condition) {
      throw new IllegalStateException(Texts.format(format, values));
    }
  }
}
