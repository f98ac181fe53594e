package org.estafette.training.memory;

import java.util.Locale;

/**
 * An amount of memory that a run needs, or that a machine has for it.
 *
 * @param host bytes of main memory
 * @param gpu bytes on the GPU that holds most; 0 without a GPU
 */
public record MemoryNeed(long host, long gpu) {
  /** The need of settings that cannot be used. */
  static final MemoryNeed ENDLESS = new MemoryNeed(Long.MAX_VALUE, Long.MAX_VALUE);

  public boolean fits(MemoryNeed room) {
    return !equals(ENDLESS) && host <= room.host && gpu <= room.gpu;
  }

  public static String gigabytes(long bytes) {
    return String.format(
        Locale.ROOT, bytes < 10_000_000_000L ? "%.2f GB" : "%,.1f GB", bytes / 1e9);
  }
}
