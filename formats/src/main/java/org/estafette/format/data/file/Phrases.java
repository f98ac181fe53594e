package org.estafette.format.data.file;

import org.estafette.notice.Texts;

/** Writes counts for the messages about data. */
public final class Phrases {

  private Phrases() {}

  /** Such as "1 row" or "2,000 rows". */
  public static String count(long count, String noun) {
    return Texts.format("%,d %s%s", count, noun, count == 1 ? "" : "s");
  }
}
