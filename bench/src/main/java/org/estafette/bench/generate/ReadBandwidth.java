package org.estafette.bench.generate;

import java.lang.foreign.MemorySegment;
import java.nio.ByteOrder;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.VectorOperators;
import jdk.incubator.vector.VectorSpecies;

/** Reads memory as fast as one thread can: the baseline for generating text. */
final class ReadBandwidth {
  private static final VectorSpecies<Float> FLOATS = FloatVector.SPECIES_PREFERRED;
  private static final ByteOrder ORDER = ByteOrder.nativeOrder();
  private static final int BYTES = FLOATS.vectorByteSize();

  private ReadBandwidth() {}

  /**
   * The sum of all floats, so that the JIT cannot eliminate any load.
   *
   * @param memory less than 2 GiB; a remainder of less than four vectors is ignored
   */
  static float sum(MemorySegment memory) {
    FloatVector a = FloatVector.zero(FLOATS);
    FloatVector b = a;
    FloatVector c = a;
    FloatVector d = a;
    int end = (int) (memory.byteSize() / (4L * BYTES)) * 4 * BYTES;
    for (int i = 0; i < end; i += 4 * BYTES) {
      a = a.add(FloatVector.fromMemorySegment(FLOATS, memory, i, ORDER));
      b = b.add(FloatVector.fromMemorySegment(FLOATS, memory, i + (long) BYTES, ORDER));
      c = c.add(FloatVector.fromMemorySegment(FLOATS, memory, i + 2L * BYTES, ORDER));
      d = d.add(FloatVector.fromMemorySegment(FLOATS, memory, i + 3L * BYTES, ORDER));
    }
    return a.add(b).add(c.add(d)).reduceLanes(VectorOperators.ADD);
  }
}
