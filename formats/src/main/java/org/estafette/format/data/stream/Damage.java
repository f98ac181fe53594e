package org.estafette.format.data.stream;

import org.estafette.notice.Require;
import org.estafette.notice.Texts;

/**
 * What a piece of a corpus has lost to one kind of fault.
 *
 * @param piece its number among all pieces of the source; those for validation come last
 * @param file the same for its file
 * @param name of the file
 * @param at where the first fault is, in the given unit
 * @param count the lines, records or tokens
 * @param bytes their size, or at most how much of the file cannot be read
 * @param reason of the first fault
 */
record Damage(
    int piece,
    int file,
    String name,
    Kind kind,
    Unit unit,
    long at,
    long count,
    long bytes,
    String reason) {
  /** No source has more pieces. This bounds what another machine can make this one remember. */
  static final int MOST_PIECES = 1 << 26;

  /** Nodes report these by their order, so new ones go last. */
  enum Kind {
    LINES,
    RECORDS,
    TOKENS,
    UNREADABLE;

    /** A run's folder has so many bits for each piece. */
    static final int MOST = 4;

    /** Says how much is lost. */
    String amount(long count, long bytes) {
      String plural = count == 1 ? "" : "s";
      return switch (this) {
        case LINES -> Texts.format("%,d broken line%s of %,d bytes", count, plural, bytes);
        case RECORDS -> Texts.format("%,d record%s without text", count, plural);
        case TOKENS ->
            Texts.format(
                "%,d token%s beyond the vocabulary%s",
                count, plural, count == 1 ? "" : " or between such tokens");
        case UNREADABLE ->
            bytes == 0
                ? "an unknown amount of text"
                : Texts.format("up to %,d unreadable bytes", bytes);
      };
    }
  }

  /** How a place is counted. Nodes report these by their order too. */
  enum Unit {
    BYTE("at byte"),
    LINE("at line"),
    RECORD("at record"),
    PIECE("in the piece from byte");

    private final String words;

    Unit(String words) {
      this.words = words;
    }
  }

  Damage {
    Require.argument(
        piece >= 0
            && piece < MOST_PIECES
            && file >= 0
            && file <= piece
            && (at | count | bytes) >= 0,
        "there is no such piece of a corpus");
  }

  /** The place in the file, and the reason. */
  String place() {
    return Texts.format("%s %,d", unit.words, at) + " (" + reason + ")";
  }
}
