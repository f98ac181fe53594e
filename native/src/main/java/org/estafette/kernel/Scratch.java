package org.estafette.kernel;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/** Off-heap working space that grows to the largest size asked for. Not thread-safe. */
final class Scratch {
  private MemorySegment memory = MemorySegment.NULL;

  /** The address of that many bytes with any values, valid until the next call. */
  long reserve(long bytes) {
    if (memory.byteSize() < bytes) {
      // A power of two, so that slowly rising sizes seldom allocate and leave little garbage.
      memory = Arena.ofAuto().allocate(Long.highestOneBit(2 * bytes - 1), 64);
    }
    return memory.address();
  }
}
