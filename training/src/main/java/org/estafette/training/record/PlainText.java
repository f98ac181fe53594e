package org.estafette.training.record;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Makes text from another machine safe to print: one short line that a terminal only shows. */
public final class PlainText {
  /** The length of a name, such as a host's. */
  public static final int NAME = 80;

  /** The length of a reason that another machine gives. */
  public static final int REASON = 400;

  private static final Pattern BLANK = Pattern.compile("[\\s\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}]+");

  private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}&&[^\\n\\t]]");

  private PlainText() {}

  /** A message of any length that may quote another machine, without what steers a terminal. */
  public static String lines(String text) {
    return CONTROL.matcher(text.replace("\r\n", "\n")).replaceAll(" ");
  }

  /**
   * Replaces line breaks, control characters and marks of direction by spaces, and cuts the text.
   *
   * @param length of the result at most; a text that was cut ends with three dots
   */
  public static String line(@Nullable String text, int length) {
    if (text == null) {
      return "";
    }
    boolean cut = text.length() > length;
    String kept = cut ? text.substring(0, length - 3) : text;
    return BLANK.matcher(kept).replaceAll(" ").strip() + (cut ? "..." : "");
  }
}
