package org.estafette.kernel;

/**
 * Matrix products of row-major float32 matrices at absolute addresses:
 *
 * <pre>C ← alpha·op(A)·op(B) + beta·C,   op(A): m×k,  op(B): k×n,  C: m×n</pre>
 *
 * <p>Thread-safe. Each call runs on the calling thread only, except in Accelerate before macOS 15,
 * and does not allocate on the heap. If beta = 0, C is not read. Results are deterministic on a
 * given machine. Addresses and sizes are not checked.
 *
 * <p>Large float32 products use a library's sgemm. A Java kernel with 6 by 16 sums needs 15 of
 * AVX2's 16 registers, and falls below half the speed whenever the JIT spills one. oneDNN's matmul
 * primitive is no faster, and is compiled anew for each shape.
 */
public interface Gemm {
  /**
   * The provider's name, as used in {@code estafette.gemm}: onednn, openblas, accelerate or java.
   */
  String name();

  /** The library and its version. */
  String description();

  /**
   * Computes one product.
   *
   * @param transA whether A is stored k×m
   * @param transB whether B is stored n×k
   * @param m rows of C
   * @param n columns of C
   * @param k inner dimension; if 0, C ← beta·C
   * @param lda leading dimension of A: elements from one stored row to the next
   * @param ldb leading dimension of B
   * @param ldc leading dimension of C
   */
  void sgemm(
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
      int ldc);
}
