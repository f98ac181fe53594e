package org.estafette.training.memory;

import java.util.Locale;

/** Bytes that a run needs or a machine has: main memory, and the fullest GPU (0 if none). */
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
