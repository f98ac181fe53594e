package org.estafette.format.data.corpus;

/**
 * Keeps the heap small while a large corpus passes through it. A batch of text outlives a young
 * collection, and the serial collector would rather grow the heap to its limit than look at such
 * objects again.
 */
public final class HeapGrowth {
  private static final long SLACK = 1 << 25;

  private final long firstSize = Runtime.getRuntime().totalMemory();
  private long live = used();

  /** Collects the garbage if the heap has had to grow, and there may be much of it. */
  public void check() {
    if (Runtime.getRuntime().totalMemory() > firstSize
        && used() > live + Math.max(SLACK, live / 4)) {
      System.gc();
      live = used();
    }
  }

  private static long used() {
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }
}
