package org.estafette.device;

import java.util.OptionalLong;
import org.estafette.platform.MainMemory;
import org.estafette.platform.Platform;

/**
 * How much main memory this process holds, and can still get. Pages of files count as free, because
 * the system takes them back when it needs to.
 */
public final class ProcessMemory {
  /** The pages of the JDK and of native libraries that a run touches. */
  public static final long LIBRARIES = 75_000_000;

  private static final MainMemory MEMORY = Platform.current().memory();

  private ProcessMemory() {}

  /**
   * Bytes available without swapping, within the limit of the container if there is one; {@link
   * Long#MAX_VALUE} if unknown.
   */
  public static long available() {
    return MEMORY.available();
  }

  /** Bytes that this process holds, without pages of files; if unknown, those of its heap. */
  public static long held() {
    return MEMORY.held().orElse(Runtime.getRuntime().totalMemory());
  }

  /** The most bytes that were ever resident in this process, with pages of files. */
  public static OptionalLong peak() {
    return MEMORY.peak();
  }
}
