package org.estafette.algorithm.codec;

import java.lang.foreign.MemorySegment;
import org.estafette.memory.Blocks;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.PackedVector;
import org.jspecify.annotations.Nullable;

/**
 * How the CPU encodes the next vector in one pass.
 *
 * @param header the bytes that precede the blocks
 * @param error the buffer of the error feedback; null for none
 */
record Packing(MemorySegment header, Blocks blocks, int bits, @Nullable Float32Vector error) {
  /** A codec that may offer a packing for its next vector. */
  interface Source {
    /** Null if the next vector needs {@link PushCodec#encode}. */
    @Nullable Packing packing();
  }

  Packing(Blocks blocks, int bits) {
    this(MemorySegment.NULL, blocks, bits, null);
  }

  /** The packing of a codec's next vector; null if it offers none. */
  static @Nullable Packing of(PushCodec codec) {
    return codec instanceof Source source ? source.packing() : null;
  }

  Packing with(Float32Vector errors) {
    return new Packing(header, blocks, bits, errors);
  }

  /** Writes the header, and returns the vector that is to follow it. */
  PackedVector begin(MemorySegment message) {
    message.copyFrom(header);
    return new PackedVector(blocks, bits, message.asSlice(header.byteSize()));
  }

  long bytes() {
    return header.byteSize() + PackedVector.bytes(blocks, bits);
  }
}
