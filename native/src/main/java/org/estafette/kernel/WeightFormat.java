package org.estafette.kernel;

import java.util.Locale;
import org.estafette.notice.Texts;

/** How the weights of a frozen matrix are stored. All formats are little-endian. */
public enum WeightFormat {
  FLOAT32(1, 4),
  BFLOAT16(1, 2),
  FLOAT16(1, 2),

  Q8_0(WeightQuantizer.BLOCK, 34),

  Q4_0(WeightQuantizer.BLOCK, 18);

  private final int block;
  private final int blockBytes;

  WeightFormat(int block, int blockBytes) {
    this.block = block;
    this.blockBytes = blockBytes;
  }

  /** Weights that are stored together; a row consists of whole blocks. */
  public int block() {
    return block;
  }

  /**
   * The size of so many weights.
   *
   * @throws IllegalArgumentException if they do not fill whole blocks
   */
  public long bytes(long weights) {
    if (weights % block != 0) {
      throw new IllegalArgumentException(
          Texts.format("%d weights in %s (expected a multiple of %d)", weights, this, block));
    }
    return weights / block * blockBytes;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
