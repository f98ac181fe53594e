package org.estafette.kernel;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/** Off-heap working space that grows to the largest size asked for. Not thread-safe. */
final class Scratch {
  private MemorySegment memory = MemorySegment.NULL;

  /** The address of that many floats with any values, valid until the next call. */
  long reserve(long elements) {
    if (memory.byteSize() < 4 * elements) {
      // With room to spare, so that slowly rising sizes seldom allocate.
      memory = Arena.ofAuto().allocate(5 * elements, 64);
    }
    return memory.address();
  }
}
