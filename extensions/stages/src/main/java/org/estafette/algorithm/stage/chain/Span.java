package org.estafette.algorithm.stage.chain;

import java.util.ArrayList;
import java.util.List;
import org.estafette.memory.Float32Vector;

/** Consecutive elements of a vector. */
record Span(long offset, long count) {
  /** The most elements that travel in one packet: 2 MiB. */
  static final int PIECE = 1 << 19;

  /** The most pieces that are under way between two hosts. */
  static final int WINDOW = 4;

  long end() {
    return offset + count;
  }

  boolean within(long length) {
    return offset >= 0 && count >= 0 && offset <= length && count <= length - offset;
  }

  /** The span in parts that fit into a packet. */
  List<Span> pieces() {
    List<Span> pieces = new ArrayList<>();
    for (long at = offset; at < end(); at += PIECE) {
      pieces.add(new Span(at, Math.min(PIECE, end() - at)));
    }
    return pieces;
  }

  /** These elements of a vector, without a copy. */
  Float32Vector of(Float32Vector vector) {
    return Float32Vector.wrap(vector.segment().asSlice(offset * Float.BYTES, count * Float.BYTES));
  }
}
