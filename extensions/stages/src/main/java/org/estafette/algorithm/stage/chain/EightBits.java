package org.estafette.algorithm.stage.chain;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import org.estafette.memory.Float32Vector;

/**
 * Activations in 8 bits. Trained models have a few huge channels, so every 32 numbers have a scale
 * of their own: a bfloat16, because gradients are too small for a float16. Rounding is to the
 * nearest level, and the error is at most 1/250 of the block's largest number.
 *
 * <p>A block is its scale in two bytes, then a byte for each number. A block with NaN or infinity
 * becomes all NaN, so that a round that has diverged is still recognised.
 */
public final class EightBits {
  private static final int BLOCK = 32;
  private static final int LEVELS = 127;
  private static final int NAN = 0x7fc0;

  /** The bits of the smallest scale whose inverse is finite. */
  private static final int SMALLEST = 0x0080;

  private static final ValueLayout.OfShort SCALE =
      ValueLayout.JAVA_SHORT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

  private EightBits() {}

  /** The bytes of that many numbers. */
  public static long bytes(long numbers) {
    return numbers + Short.BYTES * Math.ceilDiv(numbers, BLOCK);
  }

  static void pack(Float32Vector numbers, MemorySegment to) {
    MemorySegment from = numbers.segment();
    long at = 0;
    for (long first = 0; first < numbers.length(); first += BLOCK) {
      int count = (int) Math.min(BLOCK, numbers.length() - first);
      int largest = 0; // The bits of positive floats are ordered like the floats, with NaN on top.
      for (int i = 0; i < count; i++) {
        largest = Math.max(largest, from.getAtIndex(ValueLayout.JAVA_INT, first + i) & 0x7fffffff);
      }
      int scale = scale(Float.intBitsToFloat(largest));
      float inverse = 1 / Float.intBitsToFloat(scale << 16);
      to.set(SCALE, at, (short) scale);
      at += Short.BYTES;
      for (int i = 0; i < count; i++) {
        float level = from.getAtIndex(ValueLayout.JAVA_FLOAT, first + i) * inverse;
        to.set(ValueLayout.JAVA_BYTE, at + i, (byte) Math.round(level));
      }
      at += count;
    }
  }

  /** The bits of the scale, rounded up so that no level overflows. */
  private static int scale(float largest) {
    return Float.isFinite(largest)
        ? Math.max(SMALLEST, (Float.floatToRawIntBits(largest / LEVELS) + 0xffff) >>> 16)
        : NAN;
  }

  static void unpack(MemorySegment from, Float32Vector numbers) {
    MemorySegment to = numbers.segment();
    long at = 0;
    for (long first = 0; first < numbers.length(); first += BLOCK) {
      int count = (int) Math.min(BLOCK, numbers.length() - first);
      float scale = Float.intBitsToFloat(from.get(SCALE, at) << 16);
      at += Short.BYTES;
      for (int i = 0; i < count; i++) {
        to.setAtIndex(
            ValueLayout.JAVA_FLOAT, first + i, scale * from.get(ValueLayout.JAVA_BYTE, at + i));
      }
      at += count;
    }
  }
}
