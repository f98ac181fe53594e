package org.estafette.device;

import static org.estafette.device.OperandChecks.need;
import static org.estafette.device.OperandChecks.span;

import java.util.List;
import org.estafette.kernel.TileGemm;
import org.estafette.kernel.TiledProduct;
import org.estafette.memory.StoredMatrix;

/** The CPU's matrix products in one precision. */
final class CpuProducts {
  private final TileGemm gemm;

  CpuProducts(TileGemm gemm) {
    this.gemm = gemm;
  }

  String description() {
    return gemm.description();
  }

  void multiply(
      boolean transA,
      boolean transB,
      int m,
      int n,
      int k,
      DeviceVector a,
      int lda,
      DeviceVector b,
      int ldb,
      boolean accumulate,
      DeviceVector c,
      int ldc) {
    long left = need("a", a, transA ? span(k, m, lda) : span(m, k, lda));
    long right = need("b", b, transB ? span(n, k, ldb) : span(k, n, ldb));
    long to = need("c", c, span(m, n, ldc));
    TiledProduct.multiply(
        gemm, transA, transB, m, n, k, left, lda, right, ldb, accumulate, to, ldc);
  }

  FrozenMatrix freeze(List<StoredMatrix> parts) {
    return new CpuFrozenMatrix(gemm, parts);
  }

  FrozenMatrix stream(List<StoredMatrix> parts) {
    return new CpuStreamedMatrix(gemm, parts, FrozenMatrix.STREAMED_BYTES);
  }
}
