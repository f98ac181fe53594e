package org.estafette.kernel;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Matrix products on all {@linkplain ComputeThreads threads} of the caller, a {@linkplain Tiles
 * tile} at a time. B is converted from its stored format in blocks that stay in the cache, so a
 * thread needs at most 1 MB for it and 1 MB for the library, and the caller 8 MB for rounded
 * copies, whatever the size of the model.
 */
public final class TiledProduct {
  /** Below this dimension, rounding the operands costs more than it saves. */
  private static final int MIN_ROUNDED = 32;

  /** Bytes of A, or of a small B, that are rounded at a time, once for all tiles. */
  private static final int SLAB_BYTES = 4 << 20;

  /** The least inner dimension of such a slab, since each adds to C once more. */
  private static final int SLAB_DEPTH = 1024;

  /** Bytes along the inner dimension of a converted block of B. */
  private static final int BLOCK_DEPTH_BYTES = 2560;

  private static final ThreadLocal<TiledProduct> OF_THREAD =
      ThreadLocal.withInitial(TiledProduct::new);

  private final ComputeThreads.Work multiplying = this::multiplyTiles;
  private final Tiles tiles = new Tiles();
  private final WeightRows floats = new WeightRows(1);
  private final RowProduct byRows = new RowProduct();
  private final BatchProduct byBatch = new BatchProduct();
  private final WeightRows rounded = new WeightRows(1);
  private final RoundedCopy slab = new RoundedCopy();
  private final RoundedCopy wholeB = new RoundedCopy();
  private final Scratch block = new Scratch();

  private @Nullable TileGemm gemm;
  private WeightRows b = floats;
  private boolean transA;
  private boolean transB;
  private int ldc;

  // The current slab: A, its place in the inner dimension, and its C.
  private long a;
  private int lda;
  private int firstInner;
  private int depth;
  private boolean accumulate;
  private long c;

  private TiledProduct() {}

  /** C = op(A)·op(B), or C += op(A)·op(B) if {@code accumulate}; see {@link Gemm#sgemm}. */
  public static void multiply(
      TileGemm gemm,
      boolean transA,
      boolean transB,
      int m,
      int n,
      int k,
      long a,
      int lda,
      long b,
      int ldb,
      boolean accumulate,
      long c,
      int ldc) {
    TiledProduct product = OF_THREAD.get();
    product.floats.set(0, WeightFormat.FLOAT32, b, transB ? n : k, ldb);
    product.run(gemm, transA, transB, m, n, k, a, lda, product.floats, accumulate, c, ldc);
  }

  /**
   * The product for weights B as they are stored, where the rows of A and C are {@code lda} and
   * {@code ldc} elements apart.
   */
  public static void multiply(
      TileGemm gemm,
      boolean transB,
      int m,
      int n,
      int k,
      long a,
      int lda,
      WeightRows b,
      boolean accumulate,
      long c,
      int ldc) {
    OF_THREAD.get().run(gemm, false, transB, m, n, k, a, lda, b, accumulate, c, ldc);
  }

  private void run(
      TileGemm preferred,
      boolean transA,
      boolean transB,
      int m,
      int n,
      int k,
      long a,
      int lda,
      WeightRows b,
      boolean accumulate,
      long c,
      int ldc) {
    if (m == 0 || n == 0 || k == 0) {
      for (int i = 0; i < m && !accumulate; i++) {
        RawMemory.ALL.asSlice(c + 4L * i * ldc, 4L * n).fill((byte) 0);
      }
      return;
    }
    if (!transA && !accumulate && RowProduct.suits(transB, m, n, k, b)) {
      byRows.multiply(transB, m, n, k, a, lda, b, c, ldc);
      return;
    }
    TileGemm chosen = Math.min(m, Math.min(n, k)) < MIN_ROUNDED ? preferred.exact() : preferred;
    if (!transA && transB && !accumulate && BatchProduct.suits(chosen, m, n, k)) {
      byBatch.multiply(chosen, m, n, k, a, lda, b, c, ldc);
      return;
    }
    this.gemm = chosen;
    this.b = b;
    this.transA = transA;
    this.transB = transB;
    this.ldc = ldc;
    boolean rounds = chosen.rounds();
    int room = SLAB_BYTES / chosen.elementBytes();
    if (chosen.reads(WeightFormat.BFLOAT16) && b.isPlain() && (long) n * k <= room) {
      // Whole rows are read much faster than a tile's part of each, and only once.
      int rows = transB ? n : k;
      int columns = transB ? k : n;
      long copy = wholeB.round(chosen, b.address(0, 0, 0), b.stride(0), rows, columns);
      rounded.set(0, WeightFormat.BFLOAT16, copy, rows, columns);
      this.b = rounded;
    }
    int slabDepth = rounds ? even(k, Math.max(SLAB_DEPTH, room / m)) : k;
    int slabRows = rounds ? even(m, room / slabDepth) : m;
    for (int i = 0; i < m; i += slabRows) {
      int rows = Math.min(slabRows, m - i);
      this.c = c + 4L * i * ldc;
      for (firstInner = 0; firstInner < k; firstInner += slabDepth) {
        depth = Math.min(slabDepth, k - firstInner);
        this.accumulate = accumulate || firstInner > 0;
        this.a = a + 4 * (transA ? (long) firstInner * lda + i : (long) i * lda + firstInner);
        this.lda = lda;
        if (rounds) {
          this.lda = transA ? rows : depth;
          this.a = slab.round(chosen, this.a, 4L * lda, transA ? depth : rows, this.lda);
        }
        tiles.divide(rows, n, depth, transB ? 1 : b.block());
        // A thread that takes a whole column of tiles converts their part of B only once.
        // The tiles are the same either way, and so are the results.
        boolean converts = !this.b.isOperand(0, chosen);
        boolean plenty = tiles.count() / tiles.down() >= 2 * ComputeThreads.limit();
        ComputeThreads.run(multiplying, tiles.count(), converts && plenty ? tiles.down() : 1);
      }
    }
  }

  /** The size of nearly equal parts of at most {@code max}, in whole blocks of any format. */
  private static int even(int size, int max) {
    int blocks = Math.ceilDiv(size, WeightQuantizer.BLOCK);
    int parts = Math.ceilDiv(blocks, max / WeightQuantizer.BLOCK);
    return Math.ceilDiv(blocks, parts) * WeightQuantizer.BLOCK;
  }

  /** Computes the tiles {@code first} … {@code end − 1}, which are in one column. */
  private void multiplyTiles(long first, long end) {
    TileGemm chosen = Objects.requireNonNull(gemm);
    int j = tiles.firstColumn((int) first);
    int columns = tiles.columns((int) first);
    if (columns == 0) {
      return;
    }
    int bytes = chosen.elementBytes();
    int blockDepth = even(depth, BLOCK_DEPTH_BYTES / bytes);
    int inner;
    for (int l = 0; l < depth; l += inner) {
      int row = transB ? j : firstInner + l;
      int column = transB ? firstInner + l : j;
      int part = b.partOf(row);
      boolean inPlace = b.isOperand(part, chosen) && (!transB || j + columns <= b.end(part));
      inner = Math.min(depth - l, !inPlace ? blockDepth : transB ? depth : b.end(part) - row);
      long right;
      int ldb;
      if (inPlace) {
        right = b.address(part, row, column);
        ldb = (int) (b.stride(part) / bytes);
      } else {
        int height = transB ? columns : inner;
        int width = transB ? inner : columns;
        ldb = Tiles.stride(width, bytes);
        right = OF_THREAD.get().block.reserve((long) height * ldb * bytes);
        b.convert(chosen, row, column, height, width, right, ldb);
      }
      for (int tile = (int) first; tile < end; tile++) {
        int i = tiles.firstRow(tile);
        int rows = tiles.rows(tile);
        if (rows > 0) {
          chosen.multiply(
              transA,
              transB,
              rows,
              columns,
              inner,
              a + bytes * (transA ? (long) l * lda + i : (long) i * lda + l),
              lda,
              right,
              ldb,
              accumulate || l > 0,
              c + 4 * ((long) i * ldc + j),
              ldc);
        }
      }
    }
  }

  /** A dense copy of a float32 matrix in the form of an operand, which all threads make. */
  private static final class RoundedCopy implements ComputeThreads.Work {
    /** Elements that a thread rounds at a time. */
    private static final int GRAIN = 1 << 15;

    private final Scratch memory = new Scratch();
    private @Nullable TileGemm gemm;
    private long source;
    private long stride;
    private int columns;
    private long copy;

    /**
     * Returns the copy's address.
     *
     * @param stride bytes from one row of the source to the next
     */
    long round(TileGemm gemm, long source, long stride, int rows, int columns) {
      this.gemm = gemm;
      this.source = source;
      this.stride = stride;
      this.columns = columns;
      copy = memory.reserve((long) rows * columns * gemm.elementBytes());
      ComputeThreads.run(this, rows, Math.ceilDiv(GRAIN, columns));
      return copy;
    }

    @Override
    public void run(long from, long to) {
      TileGemm chosen = Objects.requireNonNull(gemm);
      long line = (long) columns * chosen.elementBytes();
      for (long r = from; r < to; r++) {
        chosen.convert(WeightFormat.FLOAT32, source + r * stride, copy + r * line, columns);
      }
    }
  }
}
