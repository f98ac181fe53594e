package org.estafette.kernel;

/**
 * Approximations P·Qᵀ of low rank r of a row-major float32 matrix X, by the power iteration of
 * PowerSGD (arXiv 1905.13727):
 *
 * <pre>
 * P ← X·Q,  columns of P orthonormalised,  Q ← Xᵀ·P
 * </pre>
 *
 * <p>Started from the Q of a similar matrix, one iteration comes close to the best approximation.
 *
 * <p>Factors are stored column-major, so P takes r·rows elements and Q r·columns. {@link #product}
 * gives the same bits on every machine. Addresses point to float32 elements owned by the caller.
 * Thread-safe; nothing is allocated.
 */
public final class PowerIteration {
  /** A column whose norm falls below this fraction during orthogonalisation is rounding noise. */
  private static final double DEPENDENT = 1e-5;

  private PowerIteration() {}

  /** P ← X·Q. */
  public static void times(long x, int rows, int columns, long q, int rank, long p) {
    GemmProviders.get()
        .sgemm(false, true, rank, rows, columns, 1, q, columns, x, columns, 0, p, rows);
  }

  /** Q ← Xᵀ·P. */
  public static void transposedTimes(long x, int rows, int columns, long p, int rank, long q) {
    GemmProviders.get()
        .sgemm(false, false, rank, columns, rows, 1, p, rows, x, columns, 0, q, columns);
  }

  /**
   * Makes columns orthonormal, one after the other. Those that depend on earlier ones become 0.
   *
   * @param length elements per column
   */
  public static void orthonormalize(long p, int length, int rank) {
    OuterKernels kernels = OuterKernels.best();
    for (int k = 0; k < rank; k++) {
      long column = p + 4L * k * length;
      double before = Math.sqrt(kernels.dot(column, column, length));
      // Twice, as one pass leaves rounding errors where columns are nearly parallel.
      for (int pass = 0; pass < 2; pass++) {
        for (int j = 0; j < k; j++) {
          long other = p + 4L * j * length;
          kernels.axpy(column, other, length, (float) -kernels.dot(column, other, length));
        }
      }
      double norm = Math.sqrt(kernels.dot(column, column, length));
      if (norm > DEPENDENT * before && Float.isFinite((float) (1 / norm))) {
        kernels.scale(column, length, (float) (1 / norm));
      } else {
        kernels.fill(column, length, 0);
      }
    }
  }

  /** X ← P·Qᵀ. */
  public static void product(long p, long q, int rank, int rows, int columns, long x) {
    KernelCall.over(rows, columns, KernelCall.grain((long) rank * columns))
        .split(p, 1)
        .with(q)
        .with(rank)
        .with(rows)
        .split(x)
        .run(OuterKernels.best(), PowerIteration::product);
  }

  private static void product(OuterKernels kernels, Piece piece) {
    long p = piece.address();
    long q = piece.address();
    int rank = piece.integer();
    int rows = piece.integer();
    long x = piece.address();
    int columns = piece.width();
    for (int i = 0; i < piece.size(); i++) {
      long row = x + 4L * i * columns;
      kernels.fill(row, columns, 0);
      for (int k = 0; k < rank; k++) {
        float factor = RawMemory.get(p + 4L * ((long) k * rows + i));
        kernels.axpy(row, q + 4L * k * columns, columns, factor);
      }
    }
  }
}
