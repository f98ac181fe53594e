package org.estafette.notice;

import com.google.errorprone.annotations.FormatMethod;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Formats text alike for every user, also in a program whose locale has digits of its own. */
public final class Texts {
  private Texts() {}

  /** As {@link String#format}, in the root locale. */
  @FormatMethod
  public static String format(String format, @Nullable Object... values) {
    return String.format(Locale.ROOT, format, values);
  }
}
