package org.estafette.kernel;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import org.estafette.notice.Texts;

/**
 * Stores weights as ggml does: in blocks of {@link #BLOCK} numbers, each block a scale d in float16
 * followed by small integers q. The integers come from the scale before it is rounded.
 */
public enum WeightQuantizer {
  /** 8.5 bits a weight: x ≈ d·q with d = max|x|/127. */
  Q8_0(34) {
    @Override
    void quantizeBlock(float[] x, int from, MemorySegment blocks, long at) {
      float d = Math.abs(extreme(x, from)) / 127;
      float inverse = inverse(d);
      blocks.set(SCALE, at, Float.floatToFloat16(d));
      for (int i = 0; i < BLOCK; i++) {
        float scaled = x[from + i] * inverse;
        int q = Math.round(Math.abs(scaled)); // Halves go away from zero.
        blocks.set(ValueLayout.JAVA_BYTE, at + 2 + i, (byte) (scaled < 0 ? -q : q));
      }
    }

    @Override
    int level(MemorySegment blocks, long at, int i) {
      return blocks.get(ValueLayout.JAVA_BYTE, at + 2 + i);
    }
  },

  /**
   * 4.5 bits a weight: x ≈ d·(q − 8), where −8·d is the x of largest magnitude. Byte j holds q(j)
   * in its lower half and q(j + 16) in its upper.
   */
  Q4_0(18) {
    @Override
    void quantizeBlock(float[] x, int from, MemorySegment blocks, long at) {
      float d = extreme(x, from) / -8;
      float inverse = inverse(d);
      blocks.set(SCALE, at, Float.floatToFloat16(d));
      for (int j = 0; j < HALF; j++) {
        int low = Math.min(15, (int) (x[from + j] * inverse + 8.5f));
        int high = Math.min(15, (int) (x[from + HALF + j] * inverse + 8.5f));
        blocks.set(ValueLayout.JAVA_BYTE, at + 2 + j, (byte) (low | high << 4));
      }
    }

    @Override
    int level(MemorySegment blocks, long at, int i) {
      int both = blocks.get(ValueLayout.JAVA_BYTE, at + 2 + i % HALF);
      return ((i < HALF ? both : both >> 4) & 15) - 8;
    }
  };

  /** Weights per block. */
  public static final int BLOCK = 32;

  private static final int HALF = BLOCK / 2;
  private static final ValueLayout.OfShort SCALE =
      ValueLayout.JAVA_SHORT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

  private final int blockBytes;

  WeightQuantizer(int blockBytes) {
    this.blockBytes = blockBytes;
  }

  /**
   * The size of so many weights.
   *
   * @throws IllegalArgumentException if they do not fill whole blocks
   */
  public long bytes(long weights) {
    if (weights % BLOCK != 0) {
      throw new IllegalArgumentException(
          Texts.format("weights=%d (expected a multiple of %d)", weights, BLOCK));
    }
    return weights / BLOCK * blockBytes;
  }

  /** Writes finite weights to the first {@link #bytes} of {@code blocks}. */
  public void quantize(float[] weights, MemorySegment blocks) {
    long end = bytes(weights.length);
    int from = 0;
    for (long at = 0; at < end; at += blockBytes, from += BLOCK) {
      quantizeBlock(weights, from, blocks, at);
    }
  }

  abstract void quantizeBlock(float[] x, int from, MemorySegment blocks, long at);

  /** The multiple of the scale that stands for a block's weight i. */
  abstract int level(MemorySegment blocks, long at, int i);

  /** The first of a block's weights that has the largest magnitude. */
  private static float extreme(float[] x, int from) {
    float extreme = 0;
    for (int i = from; i < from + BLOCK; i++) {
      if (Math.abs(x[i]) > Math.abs(extreme)) {
        extreme = x[i];
      }
    }
    return extreme;
  }

  /** 0 for a scale too small to have an inverse; in float16 it is zero anyway. */
  static float inverse(float d) {
    return Float.isFinite(1 / d) ? 1 / d : 0;
  }
}
