package org.estafette.actor.data;

import java.util.zip.CRC32C;
import org.estafette.algorithm.random.CounterRandom;

/** A document's key: a hash of its text. */
final class TextKey {
  private final CRC32C sum = new CRC32C();
  private long size;

  /**
   * @param piece of the text as it is trained on: in UTF-8 and {@linkplain
   *     org.estafette.algorithm.data.UnicodeText#composed composed}
   */
  void add(byte[] piece) {
    sum.update(piece);
    size += piece.length;
  }

  long value() {
    return CounterRandom.key(sum.getValue(), size);
  }
}
