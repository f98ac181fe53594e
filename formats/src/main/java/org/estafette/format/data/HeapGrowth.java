package org.estafette.format.data;

/**
 * Keeps the heap small while a large corpus passes through it. A batch of text outlives a young
 * collection, and the serial collector would rather grow the heap to its limit than look at such
 * objects again.
 */
final class HeapGrowth {
  private static final long SLACK = 1 << 25;

  private long limit = nextLimit();

  /** Collects the garbage if the heap has grown much since the last time. */
  void check() {
    if (Runtime.getRuntime().totalMemory() > limit) {
      System.gc();
      limit = nextLimit();
    }
  }

  private static long nextLimit() {
    long size = Runtime.getRuntime().totalMemory();
    return size + Math.max(SLACK, size / 4);
  }
}
