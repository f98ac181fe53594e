package org.estafette.device;

import static org.estafette.device.OperandChecks.need;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.ref.Reference;
import java.util.List;
import java.util.Objects;
import org.estafette.kernel.TileGemm;
import org.estafette.kernel.TiledProduct;
import org.estafette.kernel.WeightRows;
import org.estafette.memory.StoredMatrix;

/** A frozen matrix that the CPU reads where and as it is stored. */
final class CpuFrozenMatrix implements FrozenMatrix {
  private static final MemorySegment ALL = MemorySegment.NULL.reinterpret(Long.MAX_VALUE);

  private final TileGemm gemm;

  /** Keeps the memory alive that {@link #weights} knows only by its address. */
  private final List<StoredMatrix> parts;

  private final WeightRows weights;
  private final int rows;
  private final int columns;

  CpuFrozenMatrix(TileGemm gemm, List<StoredMatrix> parts) {
    this.gemm = gemm;
    this.parts = List.copyOf(parts);
    this.rows = OperandChecks.stackedRows(parts);
    this.columns = parts.getFirst().columns();
    this.weights = new WeightRows(parts.size());
    for (int i = 0; i < parts.size(); i++) {
      StoredMatrix part = parts.get(i);
      weights.set(i, part.format(), part.address(0, 0), part.rows(), columns);
    }
  }

  @Override
  public int rows() {
    return rows;
  }

  @Override
  public int columns() {
    return columns;
  }

  @Override
  public void multiply(
      boolean transposed, int count, DeviceVector in, boolean accumulate, DeviceVector out) {
    int n = transposed ? rows : columns;
    int k = transposed ? columns : rows;
    long a = need("in", in, (long) count * k);
    long c = need("out", out, (long) count * n);
    TiledProduct.multiply(gemm, transposed, count, n, k, a, k, weights, accumulate, c, n);
    Reference.reachabilityFence(parts);
  }

  @Override
  public void lookup(DeviceVector out, DeviceVector indices, int count) {
    long to = need("out", out, (long) count * columns);
    long at = need("indices", indices, count);
    for (int r = 0; r < count; r++) {
      int row = Objects.checkIndex(ALL.get(ValueLayout.JAVA_INT, at + 4L * r), rows);
      weights.widen(row, to + 4L * r * columns, columns);
    }
    Reference.reachabilityFence(parts);
  }

  @Override
  public void close() {}
}
