package org.estafette.kernel;

/** Tiles in float32. */
record GemmFloat32(Gemm gemm) implements TileGemm {
  @Override
  public String description() {
    return gemm.description();
  }

  @Override
  public boolean rounds() {
    return false;
  }

  @Override
  public TileGemm exact() {
    return this;
  }

  @Override
  public int elementBytes() {
    return Float.BYTES;
  }

  @Override
  public boolean reads(WeightFormat format) {
    return format == WeightFormat.FLOAT32;
  }

  @Override
  public void convert(WeightFormat format, long from, long to, int n) {
    WeightKernels.widen(format, from, to, n);
  }

  @Override
  public void multiply(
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
    gemm.sgemm(transA, transB, m, n, k, 1f, a, lda, b, ldb, accumulate ? 1f : 0f, c, ldc);
  }
}
