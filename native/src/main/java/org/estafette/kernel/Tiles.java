package org.estafette.kernel;

/**
 * The division of a product's result into tiles of nearly equal size. It depends on the shape
 * alone, so that results do not depend on the number of threads. Mutable, so that products allocate
 * nothing.
 *
 * <p>Larger tiles gain at most 6 % on two cores, and leave too few pieces for more.
 */
final class Tiles {
  static final int MAX_ROWS = 512;
  static final int MAX_COLUMNS = 256;

  /** Tiles begin at multiples of this: whole vectors, and whole cache lines of the result. */
  static final int UNIT = 16;

  /** Tiles are halved until there are so many, as long as that costs little. */
  private static final int ENOUGH = 32;

  /**
   * The library packs both operands of each tile, which costs in proportion to 1/rows + 1/columns.
   * Tiles may add this much to it, which is about a twentieth of the time.
   */
  private static final double PACKING = 1.0 / 120;

  /** Multiplications per tile, so that the products of small models are not divided. */
  private static final long MIN_WORK = 12 << 20;

  /**
   * The least multiplications per tile for products as narrow as an adapter, which are bound by
   * memory.
   */
  private static final long MIN_NARROW_WORK = 1 << 20;

  private static final int NARROW = 64;

  private int m;
  private int n;
  private int columnUnit;
  private int down;
  private int across;

  /**
   * Divides an m × n result.
   *
   * @param block tiles begin at columns that are multiples of it
   */
  void divide(int m, int n, int k, int block) {
    this.m = m;
    this.n = n;
    columnUnit = Math.max(UNIT, block);
    down = roundUp(Math.ceilDiv(m, MAX_ROWS));
    across = roundUp(Math.ceilDiv(n, MAX_COLUMNS));
    long least = Math.min(k, Math.min(m, n)) <= NARROW ? MIN_NARROW_WORK : MIN_WORK;
    long most = (long) m * n * k / least;
    if (most < 2) {
      down = Math.ceilDiv(m, MAX_ROWS);
      across = Math.ceilDiv(n, MAX_COLUMNS);
    }
    while (count() < ENOUGH && 2L * count() <= most) {
      boolean taller = (long) m * across >= (long) n * down;
      int rows = taller ? 2 * down : down;
      int columns = taller ? across : 2 * across;
      if ((rows - 1.0) / m + (columns - 1.0) / n > PACKING) {
        break;
      }
      down = rows;
      across = columns;
    }
  }

  /** With few tiles, a power of two leaves none of 2, 4, 8 or 16 threads idle at the end. */
  private static int roundUp(int count) {
    return count > 2 * ENOUGH ? count : Integer.highestOneBit(2 * count - 1);
  }

  /**
   * The elements from one row of a tile's copy to the next: an odd number of cache lines, so that a
   * column is spread over all sets of the cache.
   */
  static int stride(int columns, int elementBytes) {
    int line = 64 / elementBytes;
    return (Math.ceilDiv(columns, line) | 1) * line;
  }

  /** The tiles in a column. */
  int down() {
    return down;
  }

  int count() {
    return down * across;
  }

  /**
   * Neighbouring tiles share their columns of B, which is usually the operand that is not cached.
   */
  int firstRow(int tile) {
    return bound(tile % down, down, m, UNIT);
  }

  int rows(int tile) {
    return bound(tile % down + 1, down, m, UNIT) - firstRow(tile);
  }

  int firstColumn(int tile) {
    return bound(tile / down, across, n, columnUnit);
  }

  int columns(int tile) {
    return bound(tile / down + 1, across, n, columnUnit) - firstColumn(tile);
  }

  private static int bound(int index, int parts, int size, int unit) {
    return (int) Math.min(size, (long) Math.ceilDiv(size, unit) * index / parts * unit);
  }
}
