package org.estafette.format.data.file;

import java.util.zip.CRC32C;
import org.estafette.algorithm.data.UnicodeText;
import org.estafette.algorithm.random.CounterRandom;

/** A document's key: a hash of its text that does not depend on how accents are written. */
public final class TextKey {
  private final CRC32C sum = new CRC32C();
  private long size;

  /**
   * @param piece of the text, in UTF-8
   */
  public void add(byte[] piece) {
    byte[] composed = UnicodeText.composed(piece);
    sum.update(composed);
    size += composed.length;
  }

  public long value() {
    return CounterRandom.key(sum.getValue(), size);
  }
}
