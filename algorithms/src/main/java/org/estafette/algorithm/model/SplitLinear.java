package org.estafette.algorithm.model;

import java.util.List;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.jspecify.annotations.Nullable;

/** Matrices that share their input but not a product, since only some of them are frozen. */
final class SplitLinear extends Linear {
  private final Device device;
  private final Part[] parts;
  private final int outputs;

  /** Rows × the outputs of one part. */
  private final DeviceVector own;

  private record Part(Linear layer, Columns out, Columns dOut) {}

  /**
   * @param layers one for each of the matrices
   */
  SplitLinear(
      Device device,
      FrozenProducts.Matrices matrices,
      List<Linear> layers,
      int rows,
      SliceAllocator allocator) {
    this.device = device;
    this.parts = new Part[layers.size()];
    int first = 0;
    for (int i = 0; i < parts.length; i++) {
      int count = matrices.outputs().get(i);
      parts[i] = new Part(layers.get(i), new Columns(first, count), new Columns(first, count));
      first += count;
    }
    this.outputs = first;
    this.own = allocator.shared("a part's columns", (long) rows * outputs);
  }

  @Override
  public void forward(DeviceVector in, DeviceVector out, int rows) {
    for (Part part : parts) {
      int count = part.out.count;
      part.layer.forward(in, own, rows);
      device.copyBlock(own, count, part.out.of(out), outputs, rows, count);
    }
  }

  @Override
  void backward(
      DeviceVector in,
      DeviceVector dOut,
      @Nullable DeviceVector dIn,
      boolean accumulate,
      int rows) {
    for (int i = 0; i < parts.length; i++) {
      int count = parts[i].dOut.count;
      device.copyBlock(parts[i].dOut.of(dOut), outputs, own, count, rows, count);
      parts[i].layer.backward(in, own, dIn, accumulate || i > 0, rows);
    }
  }
}
