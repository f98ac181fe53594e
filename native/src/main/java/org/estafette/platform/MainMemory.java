package org.estafette.platform;

import java.lang.management.ManagementFactory;
import java.util.OptionalLong;

/** What the system says about the main memory of the machine and of its processes, in bytes. */
public interface MainMemory {
  /** All of the machine's memory, or the limit of the container; empty if unknown. */
  default OptionalLong total() {
    // The JVM knows the container's limit, wherever in the hierarchy it is set.
    return ManagementFactory.getOperatingSystemMXBean()
            instanceof com.sun.management.OperatingSystemMXBean system
        ? OptionalLong.of(system.getTotalMemorySize())
        : OptionalLong.empty();
  }

  /**
   * What can be had without swapping, which includes pages of files; {@link Long#MAX_VALUE} if
   * unknown.
   */
  long available();

  /** What this process holds, without pages of files. */
  OptionalLong held();

  /** The most that was ever resident in this process, with pages of files. */
  OptionalLong peak();

  /** What is resident in a process; 0 if that is unknown, or the process has ended. */
  long resident(long pid);
}
