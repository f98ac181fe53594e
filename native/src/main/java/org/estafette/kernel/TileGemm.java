package org.estafette.kernel;

/**
 * Multiplies the tiles of a {@link TiledProduct}, on the calling thread. Operands are in a form of
 * its own; sums and results are float32. Thread-safe.
 */
public interface TileGemm {
  static TileGemm of(Gemm gemm) {
    return new GemmFloat32(gemm);
  }

  /** The library and the precision. */
  String description();

  /** Whether operands lose precision. */
  boolean rounds();

  /** The same library in float32. */
  TileGemm exact();

  int elementBytes();

  /** Whether elements in that format are in the form of an operand already. */
  boolean reads(WeightFormat format);

  /** Writes n elements in the form of an operand. */
  void convert(WeightFormat format, long from, long to, int n);

  /** C = op(A)·op(B), or C += op(A)·op(B) if {@code accumulate}; see {@link Gemm#sgemm}. */
  void multiply(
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
      int ldc);
}
