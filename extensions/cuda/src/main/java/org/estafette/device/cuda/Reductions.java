package org.estafette.device.cuda;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.estafette.device.DeviceVector;

/** Sums across thread blocks. They use no atomics, so that results are deterministic. */
final class Reductions {
  /** Number of blocks for dot products. Constant, because it affects rounding. */
  private static final int SUM_BLOCKS = 512;

  private static final int FINISH_WARPS = 16;

  /** Rows that one warp sorts. */
  private static final int SORTED_CHUNK = 512;

  /** The radix of the sort. */
  private static final int DIGITS = 256;

  private Reductions() {}

  /**
   * sums[c] += Σ partial[k][c] over k &lt; chunks. If {@code second} is not 0, also second[c] += Σ
   * partial[k][c] over the next {@code chunks} k.
   */
  static void finish(GpuContext gpu, long sums, long second, long partial, int chunks, int width) {
    gpu.threadStream()
        .with(sums, second, partial)
        .and(chunks, width)
        .run("column_finish", (width + 31) / 32, second == 0 ? 1 : 2, 1, 32 * FINISH_WARPS, 0);
  }

  /**
   * Sorts the rows by their tokens, keeping the order of equal ones.
   *
   * @return address of the sorted row indices, in the stream's working space
   */
  private static long sortByToken(ThreadStream stream, long tokens, int rows, int vocabulary) {
    int chunks = (rows + SORTED_CHUNK - 1) / SORTED_CHUNK;
    int counts = DIGITS * chunks;
    long offsets = stream.scratch(4L * counts + 8L * rows);
    long order = 0;
    long sorted = offsets + 4L * counts;
    long other = sorted + 4L * rows;
    int shift = 0;
    do {
      stream.with(offsets, tokens, order).and(rows, shift).run("token_counts", chunks, 1, 1, 32, 0);
      stream.with(offsets).and(counts).run("token_offsets", 1, 1, 1, 1024, 0);
      stream
          .with(sorted, offsets, tokens, order)
          .and(rows, shift)
          .run("token_places", chunks, 1, 1, 32, 0);
      long free = order == 0 ? other : order;
      order = sorted;
      sorted = free;
      shift += 8;
    } while (shift < Integer.SIZE && vocabulary - 1 >> shift > 0);
    return order;
  }

  /** dTable[tokens[r]] += dOut row r. */
  static void addByToken(
      GpuContext gpu,
      DeviceVector dTable,
      DeviceVector tokens,
      DeviceVector dOut,
      int rows,
      int width) {
    long t = gpu.floatInput("tokens", tokens, rows);
    long d = gpu.floatInput("dOut", dOut, (long) rows * width);
    long table = gpu.floatInput("dTable", dTable, dTable.length());
    ThreadStream stream = gpu.threadStream();
    long sorted = sortByToken(stream, t, rows, (int) (dTable.length() / width));
    stream
        .with(table, sorted, t, d)
        .and(rows, width)
        .run("embedding_tokens", rows, (width + 255) / 256, 1, 256, 0);
    gpu.wroteFloat(dTable, dTable.length());
  }

  /** Address, in the stream's working space, of the double Σ p·q. */
  static long sumOfProducts(ThreadStream stream, long p, long q, long n) {
    long partial = stream.scratch(8L * (SUM_BLOCKS + 1));
    stream
        .with(partial, p, q, n)
        .and(GpuContext.wide(p, q))
        .run("dot_partial", SUM_BLOCKS, 1, 1, GpuContext.BLOCK, 0);
    long out = partial + 8L * SUM_BLOCKS;
    stream.with(out, partial).and(SUM_BLOCKS).run("sum_doubles", 1, 1, 1, 512, 0);
    return out;
  }

  /** Reads a double from GPU memory after all queued operations. */
  static double fetch(ThreadStream stream, long address) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment slot = arena.allocate(ValueLayout.JAVA_DOUBLE);
      stream.staging.download(address, slot);
      return slot.get(ValueLayout.JAVA_DOUBLE, 0);
    }
  }
}
