package org.estafette.format.data.file;

import java.util.Locale;

/** Writes counts for the messages about data. */
public final class Phrases {

  private Phrases() {}

  /** Such as "1 row" or "2,000 rows". */
  public static String count(long count, String noun) {
    return String.format(Locale.ROOT, "%,d %s%s", count, noun, count == 1 ? "" : "s");
  }
}
