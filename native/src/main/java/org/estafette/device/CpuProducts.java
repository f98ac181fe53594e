package org.estafette.device;

import static org.estafette.device.OperandChecks.need;

import java.util.List;
import org.estafette.kernel.Gemm;
import org.estafette.kernel.RowKernels;
import org.estafette.memory.StoredMatrix;

/** The CPU's matrix products in one precision. */
final class CpuProducts {
  private final Gemm gemm;
  private final RowKernels rows;

  CpuProducts(Gemm gemm, RowKernels rows) {
    this.gemm = gemm;
    this.rows = rows;
  }

  String description() {
    return gemm.description();
  }

  /** See {@link Device#multiplyBlocks}. */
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
    if (m == 1 && !accumulate && (!transA || lda == 1)) {
      rows.multiplyRow(to, left, right, ldb, k, n, transB);
    } else {
      gemm.sgemm(transA, transB, m, n, k, 1f, left, lda, right, ldb, accumulate ? 1f : 0f, to, ldc);
    }
  }

  FrozenMatrix freeze(Device device, List<StoredMatrix> parts) {
    return WidenedMatrix.of(device, parts);
  }

  private static long span(int rows, int columns, int width) {
    return rows == 0 || columns == 0 ? 0 : (rows - 1L) * width + columns;
  }
}
