package org.estafette.platform;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.OptionalLong;

/**
 * Main memory on macOS. Its "free" memory is always small, because it fills the rest with files.
 */
record MacMemory(SystemCalls system) implements MainMemory {
  private static final int HOST_VM_INFO64 = 4;

  // struct vm_statistics64, in 32-bit words. The free pages include the speculative ones, and so do
  // the external ones, which are those of files.
  private static final int STATISTICS_WORDS = 38;
  private static final int FREE = 0;
  private static final int INACTIVE = 2;
  private static final int PURGEABLE = 22;
  private static final int SPECULATIVE = 23;
  private static final int EXTERNAL = 34;

  // struct rusage_info_v0 and struct rusage, in 64-bit words.
  private static final int INFO_WORDS = 12;
  private static final int RESIDENT = 8;
  private static final int FOOTPRINT = 9;
  private static final int USAGE_WORDS = 18;
  private static final int MAX_RESIDENT = 4;

  @Override
  public long available() {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment statistics = arena.allocate(JAVA_LONG, STATISTICS_WORDS / 2);
      MemorySegment words = arena.allocateFrom(JAVA_INT, STATISTICS_WORDS);
      int host = system.call("mach_host_self");
      int pageBytes = system.call("getpagesize"); // 16 KiB on Apple silicon
      if (system.call("host_statistics64", host, HOST_VM_INFO64, statistics, words) != 0) {
        return Long.MAX_VALUE;
      }
      int[] pages = statistics.toArray(JAVA_INT);
      long cached = (long) pages[EXTERNAL] - pages[SPECULATIVE] + pages[PURGEABLE];
      // Inactive pages are dropped or compressed. They overlap with the cached ones.
      return (pages[FREE] + Math.max(cached, pages[INACTIVE])) * pageBytes;
    }
  }

  @Override
  public OptionalLong held() {
    return info(ProcessHandle.current().pid(), FOOTPRINT);
  }

  @Override
  public OptionalLong peak() {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment usage = arena.allocate(JAVA_LONG, USAGE_WORDS);
      return system.call("getrusage", 0, usage) == 0
          ? OptionalLong.of(usage.getAtIndex(JAVA_LONG, MAX_RESIDENT)) // Bytes, unlike on Linux.
          : OptionalLong.empty();
    }
  }

  @Override
  public long resident(long pid) {
    return info(pid, RESIDENT).orElse(0);
  }

  private OptionalLong info(long pid, int field) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment info = arena.allocate(JAVA_LONG, INFO_WORDS);
      return system.call("proc_pid_rusage", (int) pid, 0, info) == 0
          ? OptionalLong.of(info.getAtIndex(JAVA_LONG, field))
          : OptionalLong.empty();
    }
  }
}
