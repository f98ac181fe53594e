package org.estafette.format.data.file;

import java.util.Locale;
import org.estafette.format.chat.VisibleText;

/** Writes counts and quotations for the messages about data. */
public final class Phrases {
  private static final int MAX_QUOTED = 40;

  private Phrases() {}

  /** The beginning of a text from a file, safe to print. */
  public static String quoted(String text) {
    return '"'
        + VisibleText.of(text.length() > MAX_QUOTED ? text.substring(0, MAX_QUOTED) + "..." : text)
        + '"';
  }

  /** Such as "1 row" or "2,000 rows". */
  public static String count(long count, String noun) {
    return String.format(Locale.ROOT, "%,d %s%s", count, noun, count == 1 ? "" : "s");
  }
}
