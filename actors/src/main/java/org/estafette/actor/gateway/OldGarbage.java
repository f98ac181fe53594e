package org.estafette.actor.gateway;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.util.List;

/**
 * Bounds the heap of a gateway with many guests. Their pieces of tensors outlive the launcher's
 * small young generation, and the serial collector would rather grow the old one to its limit than
 * collect it.
 */
final class OldGarbage {
  private static final long TOLERATED_BYTES = 128L << 20;
  private static final List<MemoryPoolMXBean> OLD =
      ManagementFactory.getMemoryPoolMXBeans().stream()
          .filter(pool -> pool.getName().equals("Tenured Gen"))
          .toList();

  private OldGarbage() {}

  static synchronized void collectIfLarge() {
    for (MemoryPoolMXBean pool : OLD) {
      long live = pool.getCollectionUsage().getUsed();
      if (pool.getUsage().getUsed() > live + Math.max(live / 2, TOLERATED_BYTES)) {
        System.gc();
      }
    }
  }
}
