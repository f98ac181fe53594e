package org.estafette.device.cuda;

import java.lang.foreign.MemorySegment;

/**
 * Pinned buffers for copying unpinned host memory. There are several, so that the GPU can copy one
 * while the CPU fills or empties another.
 */
final class StagingBuffers {
  private static final int SLOTS = 4;
  static final int SLOT = 2 << 20;
  private static final MemorySegment ALL = MemorySegment.NULL.reinterpret(Long.MAX_VALUE);

  private final CudaDriver driver;
  private final long stream;
  private final long memory;
  private final long[] events = new long[SLOTS];
  private int next;

  StagingBuffers(CudaDriver driver, long stream) {
    this.driver = driver;
    this.stream = stream;
    this.memory = driver.allocateHost((long) SLOTS * SLOT);
    for (int i = 0; i < SLOTS; i++) {
      events[i] = driver.createEvent();
      driver.record(events[i], stream);
    }
  }

  /** Copies host memory to the GPU. The host memory may be changed after the call. */
  void upload(MemorySegment source, long target) {
    long bytes = source.byteSize();
    for (long at = 0; at < bytes; at += SLOT) {
      long size = Math.min(SLOT, bytes - at);
      int slot = acquire();
      MemorySegment.copy(source, at, ALL, address(slot), size);
      driver.copyToDevice(target + at, address(slot), size, stream);
      driver.record(events[slot], stream);
    }
  }

  /** Copies from the GPU after all queued operations, and waits for completion. */
  void download(long source, MemorySegment target) {
    long bytes = target.byteSize();
    int first = next;
    long started = 0;
    for (long done = 0; done < bytes; ) {
      while (started < bytes && started - done < (long) SLOTS * SLOT) {
        int slot = acquire();
        long size = Math.min(SLOT, bytes - started);
        driver.copyToHost(address(slot), source + started, size, stream);
        driver.record(events[slot], stream);
        started += size;
      }
      driver.synchronizeEvent(events[first]);
      long size = Math.min(SLOT, bytes - done);
      MemorySegment.copy(ALL, address(first), target, done, size);
      first = (first + 1) % SLOTS;
      done += size;
    }
  }

  private int acquire() {
    int slot = next;
    next = (next + 1) % SLOTS;
    driver.synchronizeEvent(events[slot]);
    return slot;
  }

  private long address(int slot) {
    return memory + (long) slot * SLOT;
  }

  void close() {
    for (long event : events) {
      driver.destroyEvent(event);
    }
    driver.freeHost(memory);
  }
}
