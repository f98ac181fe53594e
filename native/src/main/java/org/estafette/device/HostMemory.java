package org.estafette.device;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;

/** How much main memory this process can still use. */
public final class HostMemory {
  private HostMemory() {}

  /**
   * Bytes available without swapping, within the limit of the container if there is one; {@link
   * Long#MAX_VALUE} if unknown.
   */
  public static long available() {
    long machine = kibibytes("/proc/meminfo", "MemAvailable:");
    long resident = kibibytes("/proc/self/status", "VmRSS:");
    if (ManagementFactory.getOperatingSystemMXBean()
            instanceof com.sun.management.OperatingSystemMXBean system
        && resident != Long.MAX_VALUE) {
      // The JVM knows the container's limit. The page cache is not counted.
      return Math.min(machine, Math.max(0, system.getTotalMemorySize() - resident));
    }
    return machine;
  }

  private static long kibibytes(String file, String name) {
    Path info = Path.of(file);
    if (!Files.isReadable(info)) {
      return Long.MAX_VALUE;
    }
    try {
      for (String line : Files.readAllLines(info)) {
        if (line.startsWith(name)) {
          return Long.parseLong(line.replaceAll("\\D", "")) * 1024;
        }
      }
    } catch (IOException | NumberFormatException e) {
      return Long.MAX_VALUE;
    }
    return Long.MAX_VALUE;
  }
}
