package org.estafette.algorithm.model;

import org.estafette.device.Device;
import org.estafette.device.DeviceVector;

/**
 * A table with a low-rank adapter, whose A has a column for each of its rows:
 *
 * <pre>h = (s·Aᵀ)[indices],   out = table[indices] + h·Bᵀ</pre>
 */
final class AdaptedEmbedding implements Embedding {
  private final Device device;
  private final Embedding base;
  private final int entries;
  private final int width;
  private final int rank;
  private final Weight a;
  private final Weight b;
  private final DeviceVector scaledIdentity;

  /** Entries × rank: s·Aᵀ, and in the backward pass its gradient. */
  private final DeviceVector narrowTable;

  /** Rows × rank: h, and in the backward pass its gradient. */
  private final DeviceVector h;

  AdaptedEmbedding(
      Device device,
      Embedding base,
      Adaptation.Adapter adapter,
      int rows,
      DecoderWeights weights,
      SliceAllocator allocator) {
    this.device = device;
    this.base = base;
    this.entries = adapter.a().shape().getLast();
    this.width = adapter.b().shape().getFirst();
    this.rank = adapter.rank();
    this.a = weights.parameter(adapter.a());
    this.b = weights.parameter(adapter.b());
    this.scaledIdentity = weights.constant(adapter.scaledIdentity());
    this.narrowTable = allocator.shared("narrow table", adapter.a().size());
    this.h = allocator.next((long) rows * rank);
  }

  @Override
  public void forward(DeviceVector indices, DeviceVector out, int rows) {
    base.forward(indices, out, rows);
    device.multiplyInFloat32(
        true, false, entries, rank, rank, a.values(), scaledIdentity, narrowTable);
    device.decoder().lookup(h, indices, narrowTable, rows, rank);
    device.multiply(false, true, rows, width, rank, h, b.values(), true, out);
  }

  @Override
  public void backward(DeviceVector indices, DeviceVector dOut, int rows) {
    base.backward(indices, dOut, rows);
    device.multiply(true, false, width, rank, rows, dOut, h, true, b.gradient());
    device.multiply(false, false, rows, rank, width, dOut, b.values(), false, h);
    device.fill(narrowTable, 0);
    device.decoder().lookupBackward(narrowTable, indices, h, rows, rank);
    device.multiply(
        false, true, rank, entries, rank, scaledIdentity, narrowTable, true, a.gradient());
  }
}
