package org.estafette.kernel;

/**
 * The product of a few rows with a matrix, as in generation. It is bound by reading the matrix,
 * which is therefore used as it is stored, or converted four rows at a time. For one calling
 * thread.
 */
final class RowProduct implements ComputeThreads.Work {
  /** With more rows than this, it is faster to convert the matrix first. */
  private static final int MAX_ROWS = 4;

  /** The limit on rows if they are taken in pairs. */
  private static final int MAX_PAIRED_ROWS = 6;

  /** Weights in a thread's piece: few enough to stay in the cache for all rows. */
  private static final int GRAIN = 1 << 16;

  /** A narrower piece of a matrix's columns would be read in too short runs. */
  private static final int MIN_COLUMNS = 256;

  private static final ThreadLocal<Scratch> WIDENED = ThreadLocal.withInitial(Scratch::new);

  private final Scratch room = new Scratch();

  /** The rows of A as each part of B takes them, by part and row. */
  private long[] arranged = new long[0];

  private WeightRows b = new WeightRows(0);
  private boolean transB;
  private boolean paired;
  private int m;
  private int k;
  private long a;
  private int lda;
  private long c;
  private int ldc;

  /** Whether it can compute this product, and is the faster way. */
  static boolean suits(boolean transB, int m, int n, int k, WeightRows b) {
    boolean dense = b.stride(0) == b.format(0).bytes(transB ? k : 0);
    // The library is as quick with a small matrix that it can read.
    boolean pays = !b.isPlain() || (long) n * k > GRAIN;
    int most = isPaired(transB, m, k) ? MAX_PAIRED_ROWS : MAX_ROWS;
    return m <= most && pays && (transB ? dense : b.parts() == 1);
  }

  private static boolean isPaired(boolean transB, int m, int k) {
    return WeightKernels.VECTORIZED && transB && m > 1 && k % WeightQuantizer.BLOCK == 0;
  }

  /** C = A·op(B). */
  void multiply(
      boolean transB, int m, int n, int k, long a, int lda, WeightRows b, long c, int ldc) {
    this.transB = transB;
    this.m = m;
    this.k = k;
    this.a = a;
    this.lda = lda;
    this.b = b;
    this.c = c;
    this.ldc = ldc;
    paired = isPaired(transB, m, k);
    if (transB && !paired) {
      arrange();
    }
    int unit = transB ? Tiles.UNIT : MIN_COLUMNS;
    ComputeThreads.run(this, n, (long) Math.max(1, GRAIN / k / unit) * unit);
  }

  private void arrange() {
    if (arranged.length < b.parts() * MAX_ROWS) {
      arranged = new long[b.parts() * MAX_ROWS];
    }
    long free = room.reserve(4L * b.parts() * m * k);
    for (int part = 0; part < b.parts(); part++) {
      for (int r = 0; r < m; r++, free += 4L * k) {
        int i = part * MAX_ROWS + r;
        arranged[i] =
            part > 0 && b.format(part) == b.format(part - 1)
                ? arranged[i - MAX_ROWS]
                : WeightKernels.arrange(b.format(part), a + 4L * r * lda, k, free);
      }
    }
  }

  @Override
  public void run(long from, long to) {
    if (paired) {
      dotPairs((int) from, (int) to);
      return;
    }
    for (int r = 0; r < m; r++) {
      long out = c + 4L * r * ldc;
      if (transB) {
        dotRows((int) from, (int) to, r, out);
      } else {
        WeightKernels.sumRows(
            b.format(0),
            b.address(0, 0, (int) from),
            b.stride(0),
            k,
            (int) (to - from),
            a + 4L * r * lda,
            out + 4 * from);
      }
    }
  }

  /** Converts each weight once for all rows. */
  private void dotPairs(int from, int to) {
    long four = WIDENED.get().reserve(16L * k + 8L * Lanes.BYTES);
    long sums = four + 16L * k;
    for (int row = from, count; row < to; row += count) {
      int part = b.partOf(row);
      count = Math.min(4, Math.min(to, b.end(part)) - row);
      WeightKernels.widen(b.format(part), b.address(part, row, 0), four, count * k);
      for (int r = 0; r < m; r += 2) {
        int rows = Math.min(2, m - r);
        WeightKernelsVector.dotPair(four, k, a + 4L * r * lda, 4L * (rows - 1) * lda, sums);
        WeightKernelsVector.sumLanes(sums, rows, count, c + 4L * r * ldc + 4L * row, ldc);
      }
    }
  }

  private void dotRows(int from, int to, int r, long out) {
    for (int row = from; row < to; ) {
      int part = b.partOf(row);
      int end = Math.min(to, b.end(part));
      long x = arranged[part * MAX_ROWS + r];
      WeightKernels.dotRows(
          b.format(part), b.address(part, row, 0), end - row, k, x, out + 4L * row);
      row = end;
    }
  }
}
