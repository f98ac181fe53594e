package org.estafette.kernel;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/**
 * The whole address space as one segment, so that kernels can use plain addresses: no segment
 * object per operand, and the same trivial liveness check for every access.
 */
public final class RawMemory {
  static final MemorySegment ALL = MemorySegment.NULL.reinterpret(Long.MAX_VALUE);
  static final ValueLayout.OfFloat F32 = ValueLayout.JAVA_FLOAT;

  private RawMemory() {}

  public static float get(long address) {
    return ALL.get(F32, address);
  }

  public static void set(long address, float value) {
    ALL.set(F32, address, value);
  }
}
