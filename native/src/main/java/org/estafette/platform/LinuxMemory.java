package org.estafette.platform;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;

/**
 * Main memory on Linux, within the limit of the container if there is one.
 *
 * @param root contains {@code proc} and {@code sys}
 */
record LinuxMemory(Path root) implements MainMemory {
  private static final String STATUS = "proc/self/status";

  @Override
  public long available() {
    return available(total().orElse(Long.MAX_VALUE));
  }

  /**
   * @param limit of the container; without one, all of the machine's memory
   */
  long available(long limit) {
    List<String> machine = lines(root.resolve("proc/meminfo"));
    long free = value(machine, "MemAvailable:").orElse(Long.MAX_VALUE);
    if (limit >= value(machine, "MemTotal:").orElse(0)) {
      return free;
    }
    // The figure of a process counts Aeron's buffers twice, since driver and client each map them.
    long byContainer = heldByContainer();
    long used = byContainer > 0 ? byContainer : held().orElse(0);
    return Math.min(free, Math.max(0, limit - used));
  }

  @Override
  public OptionalLong peak() {
    return value(lines(root.resolve(STATUS)), "VmHWM:");
  }

  @Override
  public long resident(long pid) {
    return value(lines(root.resolve("proc/" + pid + "/status")), "VmRSS:").orElse(0);
  }

  @Override
  public OptionalLong held() {
    List<String> status = lines(root.resolve(STATUS));
    OptionalLong own = value(status, "RssAnon:");
    return own.isEmpty()
        ? value(status, "VmRSS:")
        : OptionalLong.of(own.getAsLong() + value(status, "RssShmem:").orElse(0));
  }

  /**
   * The bytes held by all processes of this process's control group, of version 1 or 2; 0 if
   * unknown.
   */
  private long heldByContainer() {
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
