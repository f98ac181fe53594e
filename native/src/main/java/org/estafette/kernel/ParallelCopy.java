package org.estafette.kernel;

import java.lang.foreign.MemorySegment;

/** Copies off-heap memory on the {@link ComputeThreads}. */
public final class ParallelCopy {
  /** Never started: it stands for the threads that cannot access a confined segment. */
  private static final Thread OTHER =
      Thread.ofPlatform().inheritInheritableThreadLocals(false).unstarted(() -> {});

  private static final long GRAIN_BYTES = 4L * KernelCall.GRAIN;

  private ParallelCopy() {}

  /** As {@link MemorySegment#copy(MemorySegment, long, MemorySegment, long, long)}. */
  public static void bytes(
      MemorySegment from, long fromOffset, MemorySegment to, long toOffset, long bytes) {
    if (bytes <= GRAIN_BYTES
        || overlap(from.address() + fromOffset, bytes, to.address() + toOffset, bytes)
        || !from.isAccessibleBy(OTHER)
        || !to.isAccessibleBy(OTHER)) {
      MemorySegment.copy(from, fromOffset, to, toOffset, bytes);
      return;
    }
    KernelCall.over(bytes, 1, GRAIN_BYTES)
        .with(fromOffset)
        .withObject(to)
        .with(toOffset)
        .run(
            from,
            (source, p) ->
                MemorySegment.copy(
                    source,
                    p.longValue() + p.from(),
                    p.object(MemorySegment.class),
                    p.longValue() + p.from(),
                    p.size()));
  }

  /** Copies a block of floats between matrices, whose widths are in elements. */
  public static void block(long from, int fromWidth, long to, int toWidth, int rows, int columns) {
    boolean inOrder = overlap(from, 4L * rows * fromWidth, to, 4L * rows * toWidth);
    KernelCall.over(rows, columns, inOrder ? rows : KernelCall.grain(columns))
        .split(from, fromWidth)
        .with(fromWidth)
        .split(to, toWidth)
        .with(toWidth)
        .run(RawMemory.ALL, ParallelCopy::rows);
  }

  private static void rows(MemorySegment all, Piece p) {
    long from = p.address();
    long fromBytes = 4L * p.integer();
    long to = p.address();
    long toBytes = 4L * p.integer();
    for (int r = 0; r < p.size(); r++) {
      MemorySegment.copy(all, from + r * fromBytes, all, to + r * toBytes, 4L * p.width());
    }
  }

  private static boolean overlap(long a, long aBytes, long b, long bBytes) {
    return a < b + bBytes && b < a + aBytes;
  }
}
