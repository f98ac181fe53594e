package org.estafette.algorithm.codec;

import java.lang.foreign.MemorySegment;
import org.estafette.memory.Blocks;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.PackedVector;

/** A codec whose bytes can be used as they are, without decoding them into a vector. */
interface PackedProvider extends CodecProvider {
  /**
   * A view of encoded bytes.
   *
   * @throws IllegalArgumentException as {@link #decode} does
   */
  PackedVector view(MemorySegment from, Layout layout);

  @Override
  default void decode(MemorySegment from, Layout layout, Float32Vector into) {
    view(from, layout).decode(into);
  }

  /**
   * A view of a message that has these blocks after a header of so many bytes, and nothing else.
   */
  static PackedVector view(MemorySegment from, long header, Blocks blocks, int bits) {
    long expected = header + PackedVector.bytes(blocks, bits);
    if (from.byteSize() != expected) {
      throw new IllegalArgumentException(
          "bytes=" + from.byteSize() + " (expected " + expected + ")");
    }
    return new PackedVector(blocks, bits, from.asSlice(header));
  }
}
