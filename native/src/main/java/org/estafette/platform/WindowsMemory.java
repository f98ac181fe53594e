package org.estafette.platform;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.OptionalLong;
import java.util.function.ToLongFunction;

/** Main memory on Windows. */
record WindowsMemory(SystemCalls system) implements MainMemory {
  private static final int QUERY_LIMITED_INFORMATION = 0x1000;

  // MEMORYSTATUSEX, in 64-bit words.
  private static final int STATUS_WORDS = 8;
  private static final int AVAILABLE_PHYSICAL = 2;
  private static final int AVAILABLE_COMMIT = 4;

  // PROCESS_MEMORY_COUNTERS_EX, in 64-bit words.
  private static final int COUNTERS_WORDS = 10;
  private static final int PEAK_WORKING_SET = 1;
  private static final int WORKING_SET = 2;
  private static final int PRIVATE = 9;

  /** Windows does not overcommit, so an allocation also fails when it cannot commit any more. */
  @Override
  public long available() {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment status = sized(arena, STATUS_WORDS);
      if (system.call("GlobalMemoryStatusEx", status) <= 0) {
        return Long.MAX_VALUE;
      }
      long[] words = status.toArray(JAVA_LONG);
      return Math.min(words[AVAILABLE_PHYSICAL], words[AVAILABLE_COMMIT]);
    }
  }

  /** The working set includes files, and the private bytes include pages that were never used. */
  @Override
  public OptionalLong held() {
    return counter(ProcessHandle.current().pid(), c -> Math.min(c[WORKING_SET], c[PRIVATE]));
  }

  @Override
  public OptionalLong peak() {
    return counter(ProcessHandle.current().pid(), c -> c[PEAK_WORKING_SET]);
  }

  @Override
  public long resident(long pid) {
    return counter(pid, c -> c[WORKING_SET]).orElse(0);
  }

  private OptionalLong counter(long pid, ToLongFunction<long[]> which) {
    long process = system.handle("OpenProcess", QUERY_LIMITED_INFORMATION, 0, (int) pid);
    if (process <= 0) {
      return OptionalLong.empty();
    }
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment counters = sized(arena, COUNTERS_WORDS);
      return system.call("K32GetProcessMemoryInfo", process, counters, (int) counters.byteSize())
              > 0
          ? OptionalLong.of(which.applyAsLong(counters.toArray(JAVA_LONG)))
          : OptionalLong.empty();
    } finally {
      system.call("CloseHandle", process);
    }
  }

  /** Allocates one of the Windows structures that begin with their own size. */
  private static MemorySegment sized(Arena arena, int words) {
    MemorySegment structure = arena.allocate(JAVA_LONG, words);
    structure.set(JAVA_INT, 0, (int) structure.byteSize());
    return structure;
  }
}
