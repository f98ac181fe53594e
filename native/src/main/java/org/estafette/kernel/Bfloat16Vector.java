package org.estafette.kernel;

import java.nio.ByteOrder;
import jdk.incubator.vector.VectorOperators;
import jdk.incubator.vector.VectorShape;
import jdk.incubator.vector.VectorSpecies;

/**
 * The loops of {@link Bfloat16} over whole vectors; each returns how many elements it processed.
 */
final class Bfloat16Vector {
  private static final VectorSpecies<Short> HALVES =
      VectorSpecies.of(short.class, VectorShape.forBitSize(Short.SIZE * Lanes.L));

  private Bfloat16Vector() {}

  static int narrow(long from, long to, int n) {
    int bound = Lanes.bound(n);
    for (int i = 0; i < bound; i += Lanes.L) {
      Lanes.bfloat16(Lanes.load(from + 4L * i))
          .lanewise(VectorOperators.LSHR, 16)
          .convertShape(VectorOperators.I2S, HALVES, 0)
          .intoMemorySegment(Lanes.ALL, to + 2L * i, ByteOrder.nativeOrder());
    }
    return bound;
  }

  static int round(long from, long to, int n) {
    int bound = Lanes.bound(n);
    for (int i = 0; i < bound; i += Lanes.L) {
      Lanes.store(Lanes.bfloat16(Lanes.load(from + 4L * i)).reinterpretAsFloats(), to + 4L * i);
    }
    return bound;
  }
}
