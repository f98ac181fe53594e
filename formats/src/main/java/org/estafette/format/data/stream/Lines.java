package org.estafette.format.data.stream;

import org.jspecify.annotations.Nullable;

/**
 * The lines of a piece of a file.
 *
 * @param first where they begin in the file, in that unit
 * @param fault null if the file can be read beyond them
 */
record Lines(byte[] text, Damage.Unit unit, long first, @Nullable Fault fault) {
  /** Longer ones are refused, since a piece is held in memory. */
  static final int LONGEST = 1 << 28;

  /**
   * Why a compressed file cannot be read on.
   *
   * @param at in the unit of the lines
   * @param lost the bytes of the piece that lie beyond it
   */
  record Fault(String reason, long at, long lost) {}

  /** The lines in a range of a file, which begins at {@code offset}. */
  static Lines from(long offset, byte[] text) {
    return offset == 0
        ? new Lines(text, Damage.Unit.LINE, 1, null)
        : new Lines(text, Damage.Unit.BYTE, offset, null);
  }
}
