package org.estafette.kernel;

import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import org.estafette.notice.Texts;
import org.estafette.platform.Platform;

/** oneDNN's {@code dnnl_sgemm}, single-threaded. */
final class GemmOneDnn implements Gemm {
  static final String NAME = "onednn";

  /**
   * Up to this inner dimension, a product needs no blocking of profiler signals, which saves two
   * system calls.
   */
  private static final int SIGNAL_SAFE = 64;

  /** Rows whose stride is a multiple of this many elements displace each other in the cache. */
  private static final int CONFLICTING = 256;

  /** A copy pays only if the product reads each of its elements so often. */
  private static final int MIN_REUSE = 16;

  /** An operand with fewer rows is not copied, because its rows do not displace each other. */
  private static final int MIN_COPIED_ROWS = 32;

  /** Rows that are copied at a time, which bounds the copies of a tile to 1 MB. */
  private static final int COPIED_ROWS = 256;

  private static final ThreadLocal<Scratch> COPIES = ThreadLocal.withInitial(Scratch::new);

  private GemmOneDnn() {}

  static Gemm open() throws GemmUnavailableException {
    OneDnn.load();
    return new GemmOneDnn();
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public String description() {
    return "oneDNN 3.11 (dnnl_sgemm), one thread per caller";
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
    OneDnn.ensureOneThread();
    boolean reused = Math.min(m, n) >= MIN_REUSE && k >= MIN_COPIED_ROWS;
    // The distances between the rows of the copies; 0 for an operand that is read in place.
    int strideOfA = reused && transA ? strideOfCopy(lda, m) : 0;
    int strideOfB = reused && !transB ? strideOfCopy(ldb, n) : 0;
    int copied = strideOfA + strideOfB;
    int block = copied > 0 ? even(k, COPIED_ROWS) : innerBlock(transA, transB, n, k);
    long copyOfA = copied > 0 ? COPIES.get().reserve(4L * block * copied) : 0;
    long copyOfB = copyOfA + 4L * block * strideOfA;
    int l = 0;
    do {
      int size = Math.min(block, k - l);
      long left = a + 4L * l * (transA ? lda : 1);
      long right = b + 4L * l * (transB ? 1 : ldb);
      call(
          transA,
          transB,
          m,
          n,
          size,
          alpha,
          strideOfA > 0 ? copy(left, lda, size, m, copyOfA, strideOfA) : left,
          strideOfA > 0 ? strideOfA : lda,
          strideOfB > 0 ? copy(right, ldb, size, n, copyOfB, strideOfB) : right,
          strideOfB > 0 ? strideOfB : ldb,
          l == 0 ? beta : 1f,
          c,
          ldc);
      l += size;
    } while (l < k);
  }

  /**
   * oneDNN does not pack the operands of a product as small as a tile. If their rows are a multiple
   * of 1 KiB apart, as in most models, a column falls into a few sets of the cache, and the product
   * takes up to twice as long. Such an operand is copied to rows of an odd number of cache lines.
   *
   * @return the elements from one row of the copy to the next; 0 if none is needed
   */
  private static int strideOfCopy(int stride, int columns) {
    return stride % CONFLICTING == 0 && columns <= Tiles.MAX_ROWS
        ? Tiles.stride(columns, Float.BYTES)
        : 0;
  }

  private static long copy(long from, int stride, int rows, int columns, long to, int toStride) {
    for (long r = 0; r < rows; r++) {
      MemorySegment.copy(
          RawMemory.ALL, from + 4 * r * stride, RawMemory.ALL, to + 4 * r * toStride, 4L * columns);
    }
    return to;
  }

  /**
   * How much of the inner dimension to pass to oneDNN per call. It chooses its block sizes, and
   * whether to pack an operand, by the sizes of the product; for the shapes of a transformer's
   * layers, splitting the inner dimension is 3–10 % faster (measured with operands in and out of
   * the cache):
   *
   * <ul>
   *   <li>weight gradients (AᵀB): blocks of 128 to 256 rows;
   *   <li>ABᵀ with a long inner dimension and few columns: two halves.
   * </ul>
   */
  private static int innerBlock(boolean transA, boolean transB, int n, int k) {
    if (transA && !transB) {
      return k < 256 ? k : Math.clamp((k + 1) / 2, 128, 256);
    }
    return !transA && transB && n <= 512 && k >= 512 ? (k + 1) / 2 : k;
  }

  /** Splits {@code k} into equal blocks of at most {@code max}; returns their size. */
  private static int even(int k, int max) {
    return Math.ceilDiv(k, Math.ceilDiv(k, max));
  }

  private static void call(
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
    if (k > SIGNAL_SAFE) {
      Platform.current().profilerSignals().block();
    }
    int status;
    try {
      status =
          (int)
              Library.SGEMM.invokeExact(
                  transA ? (byte) 'T' : (byte) 'N',
                  transB ? (byte) 'T' : (byte) 'N',
                  (long) m,
                  (long) n,
                  (long) k,
                  alpha,
                  a,
                  (long) lda,
                  b,
                  (long) ldb,
                  beta,
                  c,
                  (long) ldc);
    } catch (Throwable e) {
      throw new IllegalStateException("dnnl_sgemm could not be called", e);
    } finally {
      if (k > SIGNAL_SAFE) {
        Platform.current().profilerSignals().unblock();
      }
    }
    if (status != 0) {
      throw new IllegalArgumentException(
          Texts.format(
              "dnnl_sgemm status=%d (expected 0) m=%d n=%d k=%d lda=%d ldb=%d ldc=%d",
              status, m, n, k, lda, ldb, ldc));
    }
  }

  /** Linked on first use. A static final, so that the JIT treats the handle as a constant. */
  private static final class Library {
    static final MethodHandle SGEMM = OneDnn.gemm("dnnl_sgemm");
  }
}
