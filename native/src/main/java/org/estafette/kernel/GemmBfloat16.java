package org.estafette.kernel;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Matrix products in mixed precision: A and B are rounded to bfloat16, sums and C are float32.
 * Processors without bfloat16 instructions multiply the rounded values in float32, which gives the
 * same results except for the summation order.
 *
 * <p>Operands are rounded a tile at a time, so that a thread needs at most 16 MB for them (32 MB
 * without those instructions), whatever the size of the model. Only a thread's first product of a
 * shape allocates.
 */
public final class GemmBfloat16 implements Gemm {
  private static final int TILE = 2048;

  /** Below this dimension, rounding the operands costs more than it saves. */
  private static final int MIN_DIMENSION = 32;

  /** Primitives cached per thread: several times as many as a training step has shapes. */
  private static final int MAX_SHAPES = 256;

  private final Gemm exact;
  private final boolean narrow;
  private final int tile;

  @SuppressWarnings("ThreadLocalUsage") // A device's workspaces are released with it.
  private final ThreadLocal<Workspace> workspaces;

  /**
   * @param narrow whether operands are stored in two bytes, or as rounded floats
   */
  GemmBfloat16(Gemm exact, boolean narrow, int tile) {
    this.exact = exact;
    this.narrow = narrow;
    this.tile = tile;
    this.workspaces = ThreadLocal.withInitial(() -> new Workspace(narrow));
  }

  /**
   * The mixed-precision form of a provider; empty unless that is oneDNN.
   *
   * @param exact also computes the products that gain nothing, in float32
   */
  public static Optional<GemmBfloat16> of(Gemm exact) {
    return exact instanceof GemmOneDnn
        ? Optional.of(new GemmBfloat16(exact, !OneDnnMatmul.units().isEmpty(), TILE))
        : Optional.empty();
  }

  /** Whether the processor has bfloat16 instructions, so that this is faster than float32. */
  public boolean accelerated() {
    return narrow;
  }

  @Override
  public String name() {
    return exact.name();
  }

  @Override
  public String description() {
    return "oneDNN's matmul in bfloat16, "
        + (narrow
            ? "with " + OneDnnMatmul.units()
            : "emulated and slower than float32 (this processor has neither AVX512-BF16 nor AMX)");
  }

  @Override
  public void sgemm(
      boolean transA,
      boolean transB,
      int m,
      int n,
      int k,
      float alpha,
      long a,
      int lda,
      long b,
      int ldb,
      float beta,
      long c,
      int ldc) {
    if (Math.min(m, Math.min(n, k)) < MIN_DIMENSION || alpha != 1 || beta != 0 && beta != 1) {
      exact.sgemm(transA, transB, m, n, k, alpha, a, lda, b, ldb, beta, c, ldc);
      return;
    }
    Workspace work = workspaces.get();
    for (int l = 0; l < k; l += tile) {
      int inner = Math.min(tile, k - l);
      for (int i = 0; i < m; i += tile) {
        int rows = Math.min(tile, m - i);
        long left =
            transA
                ? work.left.round(a, lda, l, i, inner, rows)
                : work.left.round(a, lda, i, l, rows, inner);
        for (int j = 0; j < n; j += tile) {
          int columns = Math.min(tile, n - j);
          long right =
              transB
                  ? work.right.round(b, ldb, j, l, columns, inner)
                  : work.right.round(b, ldb, l, j, inner, columns);
          work.matmul(transA, transB, rows, columns, inner, ldc, beta == 1 || l > 0)
              .multiply(left, right, c + 4 * ((long) i * ldc + j));
        }
      }
    }
    Reference.reachabilityFence(work);
  }

  /** A thread's primitives and rounded operands. */
  private static final class Workspace {
    final Tile left;
    final Tile right;
    private final boolean narrow;
    private final List<OneDnnMatmul> matmuls = new ArrayList<>();

    Workspace(boolean narrow) {
      this.narrow = narrow;
      this.left = new Tile(narrow);
      this.right = new Tile(narrow);
    }

    OneDnnMatmul matmul(
        boolean transA, boolean transB, int m, int n, int k, int ldc, boolean accumulate) {
      for (int i = 0; i < matmuls.size(); i++) {
        if (matmuls.get(i).shape.is(transA, transB, m, n, k, ldc, accumulate)) {
          return matmuls.get(i);
        }
      }
      if (matmuls.size() == MAX_SHAPES) {
        matmuls.removeFirst().close();
      }
      matmuls.add(
          new OneDnnMatmul(
              new OneDnnMatmul.Shape(transA, transB, m, n, k, ldc, accumulate), narrow));
      return matmuls.getLast();
    }
  }

  /** Memory for a rounded part of a matrix. */
  private static final class Tile {
    private final boolean narrow;
    private MemorySegment memory = MemorySegment.NULL;

    Tile(boolean narrow) {
      this.narrow = narrow;
    }

    /** Rounds the part that begins at a row and column; returns the address of the dense copy. */
    long round(long matrix, int ld, int row, int column, int rows, int columns) {
      long line = (long) columns * (narrow ? Short.BYTES : Float.BYTES);
      if (memory.byteSize() < rows * line) {
        // A power of two, so that growing shapes leave little garbage.
        memory = Arena.ofAuto().allocate(Long.highestOneBit(2L * rows * line - 1), 64);
      }
      for (int r = 0; r < rows; r++) {
        long from = matrix + 4 * ((long) (row + r) * ld + column);
        if (narrow) {
          Bfloat16.narrow(from, memory.address() + r * line, columns);
        } else {
          Bfloat16.round(from, memory.address() + r * line, columns);
        }
      }
      return memory.address();
    }
  }
}
