package org.estafette.device;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;

/**
 * How much main memory this process holds, and can still get. Pages of files count as free, because
 * the system takes them back when it needs to.
 */
public final class HostMemory {
  private static final Path ROOT = Path.of("/");
  private static final String STATUS = "proc/self/status";

  private HostMemory() {}

  /**
   * Bytes available without swapping, within the limit of the container if there is one; {@link
   * Long#MAX_VALUE} if unknown.
   */
  public static long available() {
    // The JVM knows the container's limit, wherever in the hierarchy it is set.
    return available(
        ROOT,
        ManagementFactory.getOperatingSystemMXBean()
                instanceof com.sun.management.OperatingSystemMXBean system
            ? system.getTotalMemorySize()
            : Long.MAX_VALUE);
  }

  /**
   * @param root contains {@code proc} and {@code sys}
   * @param limit of the container; without one, all of the machine's memory
   */
  static long available(Path root, long limit) {
    List<String> machine = lines(root.resolve("proc/meminfo"));
    long free = value(machine, "MemAvailable:").orElse(Long.MAX_VALUE);
    if (limit >= value(machine, "MemTotal:").orElse(0)) {
      return free;
    }
    long used = Math.max(heldByContainer(root), held(root).orElse(0));
    return Math.min(free, Math.max(0, limit - used));
  }

  /** Bytes that this process holds, without pages of files; if unknown, those of its heap. */
  public static long held() {
    return held(ROOT).orElse(Runtime.getRuntime().totalMemory());
  }

  /** The most bytes that were ever resident in this process, with pages of files. */
  public static OptionalLong peak() {
    return value(lines(ROOT.resolve(STATUS)), "VmHWM:");
  }

  private static OptionalLong held(Path root) {
    List<String> status = lines(root.resolve(STATUS));
    OptionalLong own = value(status, "RssAnon:");
    return own.isEmpty()
        ? value(status, "VmRSS:")
        : OptionalLong.of(own.getAsLong() + value(status, "RssShmem:").orElse(0));
  }

  /** By all processes of this one's control group, of version 1 or 2; 0 if unknown. */
  private static long heldByContainer(Path root) {
    for (String line : lines(root.resolve("proc/self/cgroup"))) {
      String[] fields = line.split(":", 3);
      if (fields.length == 3 && (fields[1].isEmpty() || fields[1].equals("memory"))) {
        Path mount = root.resolve("sys/fs/cgroup").resolve(fields[1]);
        Path group = Path.of(mount + fields[2]);
        // A container may see only its own group, where the root would be.
        List<String> stat =
            lines((Files.isDirectory(group) ? group : mount).resolve("memory.stat"));
        if (!stat.isEmpty()) {
          return fields[1].isEmpty()
              ? value(stat, "anon ").orElse(0) + value(stat, "shmem ").orElse(0)
              : value(stat, "total_rss ").orElse(0) + value(stat, "total_shmem ").orElse(0);
        }
      }
    }
    return 0;
  }

  private static OptionalLong value(List<String> lines, String name) {
    for (String line : lines) {
      if (line.startsWith(name)) {
        try {
          long number = Long.parseLong(line.substring(name.length()).replace("kB", "").strip());
          return OptionalLong.of(line.endsWith("kB") ? number * 1024 : number);
        } catch (NumberFormatException e) {
          break;
        }
      }
    }
    return OptionalLong.empty();
  }

  private static List<String> lines(Path file) {
    try {
      return Files.readAllLines(file);
    } catch (IOException e) {
      return List.of();
    }
  }
}
