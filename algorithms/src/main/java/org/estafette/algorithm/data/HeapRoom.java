package org.estafette.algorithm.data;

import org.estafette.notice.Texts;

/** Refuses data that cannot fit into the heap, since the attempt would end the process. */
final class HeapRoom {
  private HeapRoom() {}

  static void check(int rows, long bytes) {
    long heap = Runtime.getRuntime().maxMemory();
    if (bytes > heap) {
      throw new IllegalArgumentException(
          Texts.format(
              "%,d rows take %,d MB (expected less than the %,d MB of Java's heap); use fewer or"
                  + " smaller rows, or raise -Xmx in ESTAFETTE_OPTS",
              rows, bytes / 1_000_000, heap / 1_000_000));
    }
  }
}
