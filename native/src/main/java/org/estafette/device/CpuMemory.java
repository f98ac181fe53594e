package org.estafette.device;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.atomic.AtomicBoolean;
import org.estafette.notice.Texts;
import org.estafette.platform.Platform;
import org.estafette.platform.VirtualMemory;
import org.jspecify.annotations.Nullable;

/**
 * An arena in main memory. Uses huge pages on Linux if the kernel provides them: a training step
 * accesses the whole arena, and with 4 KiB pages a noticeable part of the time is spent on TLB
 * misses.
 */
final class CpuMemory implements DeviceArena {
  private static final long HUGE_PAGE = 2L << 20;
  private static final VirtualMemory PAGES = Platform.current().virtualMemory();

  private final DeviceVector all;
  private final @Nullable Arena arena;
  private final long mapped;
  private final long mappedBytes;
  private final AtomicBoolean closed = new AtomicBoolean();

  private CpuMemory(DeviceVector all, @Nullable Arena arena, long mapped, long mappedBytes) {
    this.all = all;
    this.arena = arena;
    this.mapped = mapped;
    this.mappedBytes = mappedBytes;
  }

  static CpuMemory allocate(String purpose, long elements) {
    long bytes = Math.multiplyExact(Math.max(elements, 16), (long) Float.BYTES);
    long available = ProcessMemory.available();
    if (bytes > available) {
      throw new DeviceMemoryException(
          Texts.format(
                  "cpu: %s needs %,d bytes (expected at most the %,d bytes available; use a",
                  purpose, bytes, available)
              + " smaller batch, fewer workers or a smaller model)");
    }
    if (bytes >= HUGE_PAGE) {
      long mappedBytes = Math.addExact(bytes, HUGE_PAGE);
      long start = PAGES.map(mappedBytes);
      if (start != -1) {
        long aligned = (start + HUGE_PAGE - 1) / HUGE_PAGE * HUGE_PAGE;
        PAGES.adviseHuge(aligned, bytes);
        return new CpuMemory(new DeviceVector(aligned, elements), null, start, mappedBytes);
      }
    }
    Arena arena = Arena.ofShared();
    try {
      MemorySegment segment = arena.allocate(bytes, 64);
      return new CpuMemory(new DeviceVector(segment.address(), elements), arena, 0, 0);
    } catch (OutOfMemoryError e) {
      arena.close();
      throw new DeviceMemoryException(
          Texts.format(
              "cpu: %s needs %,d bytes outside the heap (%s)", purpose, bytes, e.getMessage()));
    }
  }

  @Override
  public DeviceVector all() {
    return all;
  }

  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      if (arena != null) {
        arena.close();
      } else {
        PAGES.unmap(mapped, mappedBytes);
      }
    }
  }
}
