package org.estafette.notice;

import java.util.Locale;

/** The word in the left column of a notice, which is the constant's name in lower case. */
public enum Label {
  /** The text begins in the left column. */
  NONE,

  /** The column is blank, because the text continues the notice before it. */
  CONTINUED,

  // How much a notice matters.
  NOTE,
  ADVICE,
  CAUTION,
  WARNING,

  // What it reports.
  BASE,
  BUILD,
  CACHE,
  CHATS,
  CHECKING,
  COMPUTE,
  COMPUTED,
  DATA_SET,
  DEVICE,
  DIGEST,
  DOWNLOAD,
  ENGINE,
  FETCHED,
  FETCHING,
  FILES,
  FOLDER,
  FUNCTION,
  GATEWAY,
  HANGS,
  JOB,
  JOINED,
  LEFT_OUT,
  LINK,
  LOADED,
  LOST,
  MACHINES,
  MANAGE,
  MEMORY,
  NO_ROOM,
  PACKAGES,
  PAIRED,
  PYTHON,
  READING,
  READY,
  REFUSED,
  REJOINED,
  REWARD,
  ROUTE,
  SIZE,
  START,
  TIME,
  TOKENS,
  UV,
  WAITING;

  private static final int WIDTH = 10;

  /** The word, padded up to where the text begins. */
  String column() {
    if (this == NONE) {
      return "";
    }
    String word = this == CONTINUED ? "" : name().toLowerCase(Locale.ROOT).replace('_', ' ');
    return padded(word);
  }

  static String padded(String word) {
    return word + " ".repeat(WIDTH - word.length());
  }
}
