package org.estafette.format.data.corpus;

/** Finds good places to cut a text in UTF-8. */
public final class TextCuts {
  private TextCuts() {}

  /**
   * The best place from {@code from} to {@code to}. Tokenizers split between two lines of text and
   * before a word anyway, so a cut there changes no token.
   *
   * @param from at least 2
   * @param to at most the text's length
   * @return {@code to} if not even a character begins before it
   */
  public static int between(byte[] text, int from, int to) {
    int line = -1;
    int word = -1;
    for (int at = from; at < to; at++) {
      if (text[at - 1] == '\n') {
        if (!isSpace(text[at]) && !isSpace(text[at - 2])) {
          return at;
        }
        line = line < 0 ? at : line;
      } else if (word < 0 && text[at] == ' ' && at + 1 < to) {
        word = isSpace(text[at - 1]) || isSpace(text[at + 1]) ? -1 : at;
      }
    }
    return line >= 0 ? line : word >= 0 ? word : character(text, from, to);
  }

  private static int character(byte[] text, int from, int to) {
    int at = from;
    while (at < to && (text[at] & 0xC0) == 0x80) {
      at++;
    }
    return at;
  }

  /** Where the white space at the beginning of the first {@code length} bytes ends. */
  public static int textStart(byte[] text, int length) {
    int at = 0;
    while (at < length && isSpace(text[at])) {
      at++;
    }
    return at;
  }

  /** The index at which the trailing white space of the first {@code length} bytes begins. */
  public static int textEnd(byte[] text, int length) {
    int at = length;
    while (at > 0 && isSpace(text[at - 1])) {
      at--;
    }
    return at;
  }

  private static boolean isSpace(byte one) {
    return one >= 0 && one <= ' ';
  }
}
