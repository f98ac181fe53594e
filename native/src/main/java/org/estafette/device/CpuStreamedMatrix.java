package org.estafette.device;

import static org.estafette.device.OperandChecks.need;

import java.util.ArrayList;
import java.util.List;
import org.estafette.kernel.TileGemm;
import org.estafette.kernel.TiledProduct;
import org.estafette.kernel.WeightRows;
import org.estafette.memory.StoredMatrix;

/** A frozen matrix that the CPU reads some rows at a time, whose pages it then gives back. */
final class CpuStreamedMatrix implements FrozenMatrix {
  /** Reading a single row may map a huge page of 2 MiB. */
  private static final int LOOKUPS = (int) (STREAMED_BYTES >> 21);

  private final TileGemm gemm;
  private final List<StoredMatrix> parts;
  private final FrozenMatrix whole;
  private final List<Slab> slabs = new ArrayList<>();

  /** Consecutive rows, from {@code first} on. */
  private record Slab(int first, StoredMatrix matrix, WeightRows weights) {}

  /**
   * @param bytes the most in a slab, unless a row has more
   */
  CpuStreamedMatrix(TileGemm gemm, List<StoredMatrix> parts, long bytes) {
    this.gemm = gemm;
    this.parts = List.copyOf(parts);
    this.whole = new CpuFrozenMatrix(gemm, parts);
    int first = 0;
    for (StoredMatrix part : parts) {
      int most = Math.clamp(bytes / part.format().bytes(part.columns()), 1, part.rows());
      int each = Math.ceilDiv(part.rows(), Math.ceilDiv(part.rows(), most));
      for (int row = 0; row < part.rows(); row += each) {
        StoredMatrix slab = part.rows(row, Math.min(each, part.rows() - row));
        WeightRows weights = new WeightRows(1);
        weights.set(0, slab.format(), slab.address(0, 0), slab.rows(), slab.columns());
        slabs.add(new Slab(first + row, slab, weights));
      }
      first += part.rows();
    }
  }

  @Override
  public int rows() {
    return whole.rows();
  }

  @Override
  public int columns() {
    return whole.columns();
  }

  @Override
  public void multiply(
      boolean transposed, int count, DeviceVector in, boolean accumulate, DeviceVector out) {
    int n = transposed ? rows() : columns();
    int k = transposed ? columns() : rows();
    long a = need("in", in, (long) count * k);
    long c = need("out", out, (long) count * n);
    for (Slab slab : slabs) {
      int rows = slab.matrix.rows();
      long skipped = (long) Float.BYTES * slab.first;
      if (transposed) {
        TiledProduct.multiply(
            gemm, true, count, rows, k, a, k, slab.weights, accumulate, c + skipped, n);
      } else {
        boolean adds = accumulate || slab.first > 0;
        TiledProduct.multiply(
            gemm, false, count, n, rows, a + skipped, k, slab.weights, adds, c, n);
      }
      slab.matrix.release();
    }
    release(); // The system maps some pages around those that are read.
  }

  @Override
  public void lookup(DeviceVector out, DeviceVector indices, int count) {
    long columns = columns();
    for (int r = 0; r < count; r += LOOKUPS) {
      int rows = Math.min(LOOKUPS, count - r);
      whole.lookup(out.slice(r * columns, rows * columns), indices.slice(r, rows), rows);
      release();
    }
  }

  private void release() {
    parts.forEach(StoredMatrix::release);
  }

  @Override
  public void close() {}
}
