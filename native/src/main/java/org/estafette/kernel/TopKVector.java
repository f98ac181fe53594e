package org.estafette.kernel;

import static org.estafette.kernel.OuterKernelsVectorLoops.FLOATS;
import static org.estafette.kernel.OuterKernelsVectorLoops.WIDTH;
import static org.estafette.kernel.OuterKernelsVectorLoops.load;
import static org.estafette.kernel.OuterKernelsVectorLoops.store;

import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.IntVector;
import jdk.incubator.vector.VectorOperators;
import jdk.incubator.vector.VectorSpecies;

/** Vector loops of {@link TopK}, bit-identical to its scalar loops. */
final class TopKVector {
  private static final VectorSpecies<Integer> INTS = FLOATS.withLanes(int.class);

  private TopKVector() {}

  /**
   * x ← x + push and push ← 0, unless its address is 0; magnitudes ← the bits of |x|; returns the
   * largest.
   */
  static int measure(long x, long push, int n, int[] magnitudes) {
    IntVector largest = IntVector.zero(INTS);
    for (int i = 0; i < n; i += WIDTH) {
      if (push != 0) {
        store(load(x + 4L * i).add(load(push + 4L * i)), x + 4L * i);
        store(FloatVector.zero(FLOATS), push + 4L * i);
      }
      IntVector bits = load(x + 4L * i).reinterpretAsInts().and(0x7fffffff);
      bits.intoArray(magnitudes, i);
      largest = bits.max(largest);
    }
    return largest.reduceLanes(VectorOperators.MAX);
  }

  /** How many are above the limit. */
  static int above(int[] magnitudes, int n, int limit) {
    IntVector bound = IntVector.broadcast(INTS, limit);
    IntVector found = IntVector.zero(INTS);
    for (int i = 0; i < n; i += WIDTH) {
      // Neither is negative, so the difference does not overflow.
      IntVector sign = bound.sub(IntVector.fromArray(INTS, magnitudes, i));
      found = sign.lanewise(VectorOperators.LSHR, 31).add(found);
    }
    return found.reduceLanes(VectorOperators.ADD);
  }

  /** Appends {@code from} + i of the elements above the limit; returns the new count. */
  static int above(int[] magnitudes, int n, int limit, int from, int[] indices, int count) {
    int next = count;
    // 64 elements at a time: the end of the inner loop is mispredicted once for each mask.
    for (int i = 0; i < n; i += Long.SIZE) {
      long found = 0;
      for (int j = Math.min(n, i + Long.SIZE) - WIDTH; j >= i; j -= WIDTH) {
        found =
            found << WIDTH
                | IntVector.fromArray(INTS, magnitudes, j)
                    .compare(VectorOperators.GT, limit)
                    .toLong();
      }
      while (found != 0) {
        indices[next++] = from + i + Long.numberOfTrailingZeros(found);
        found &= found - 1;
      }
    }
    return next;
  }
}
