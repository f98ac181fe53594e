package org.estafette.kernel;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * C = A·Bᵀ for the rows of a batch of texts: too many for a {@link RowProduct}, and too few to pay
 * for the library's rearranging of B. It computes Cᵀ = B·Aᵀ instead, for which only the small
 * matrices are transposed. For one calling thread.
 */
final class BatchProduct implements ComputeThreads.Work {
  /** With more rows than this, transposing A costs as much as it saves. */
  private static final int MAX_ROWS = 96;

  /** The library is as quick with a matrix of up to so many weights. */
  private static final int SMALL = 1 << 16;

  /** Rows of B in a thread's piece, and their columns that are converted at a time. */
  private static final int PIECE = 48;

  private static final int DEPTH = 1536;

  /** Rows of A are padded to whole vectors. */
  private static final int LANES = 8;

  private static final ThreadLocal<Scratch> BLOCKS = ThreadLocal.withInitial(Scratch::new);

  private final ComputeThreads.Work transposing = this::transposeColumns;
  private final Scratch room = new Scratch();
  private @Nullable TileGemm gemm;
  private WeightRows b = new WeightRows(0);
  private int m;
  private int padded;
  private int k;
  private long a;
  private int lda;
  private long transposed;
  private long c;
  private int ldc;

  static boolean suits(TileGemm gemm, int m, int n, int k) {
    return !gemm.rounds() && m <= MAX_ROWS && Math.min(n, k) >= 4 * m && (long) n * k > SMALL;
  }

  void multiply(
      TileGemm gemm, int m, int n, int k, long a, int lda, WeightRows b, long c, int ldc) {
    this.gemm = gemm;
    this.m = m;
    this.k = k;
    this.a = a;
    this.lda = lda;
    this.b = b;
    this.c = c;
    this.ldc = ldc;
    padded = Math.ceilDiv(m, LANES) * LANES;
    transposed = room.reserve(4L * k * padded);
    ComputeThreads.run(transposing, k, 4 * PIECE);
    ComputeThreads.run(this, n, PIECE);
  }

  private void transposeColumns(long from, long to) {
    long first = transposed + 4 * from * padded;
    OuterKernels.best().fill(first, (to - from) * padded, 0);
    transpose(a + 4 * from, lda, first, padded, (int) (to - from), m);
  }

  @Override
  public void run(long from, long to) {
    TileGemm chosen = Objects.requireNonNull(gemm);
    int first = (int) from;
    int rows = (int) (to - from);
    int part = b.partOf(first);
    boolean inPlace = b.isOperand(part, chosen) && to <= b.end(part);
    int ld = inPlace ? (int) (b.stride(part) / 4) : Tiles.stride(Math.min(k, DEPTH), Float.BYTES);
    long result = BLOCKS.get().reserve(4L * PIECE * (padded + (inPlace ? 0 : ld)));
    for (int l = 0; l < k; l += DEPTH) {
      int depth = Math.min(DEPTH, k - l);
      long left = inPlace ? b.address(part, first, l) : result + 4L * PIECE * padded;
      if (!inPlace) {
        b.convert(chosen, first, l, rows, depth, left, ld);
      }
      long right = transposed + 4L * l * padded;
      chosen.multiply(
          false, false, rows, padded, depth, left, ld, right, padded, l > 0, result, padded);
    }
    transpose(result, padded, c + 4 * from, ldc, m, rows);
  }

  /** The rows and columns are those of the target. Shuffling vectors was hardly faster. */
  private static void transpose(long from, int fromLd, long to, int toLd, int rows, int columns) {
    for (int i = 0; i < rows; i++) {
      long source = from + 4L * i;
      long target = to + 4L * i * toLd;
      for (int j = 0; j < columns; j++, source += 4L * fromLd) {
        WeightKernelsScalar.set(target + 4L * j, WeightKernelsScalar.get(source));
      }
    }
  }
}
