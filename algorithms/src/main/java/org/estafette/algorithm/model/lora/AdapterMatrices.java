package org.estafette.algorithm.model.lora;

import java.util.List;
import org.estafette.device.DeviceVector;

/** The adapters in a vector of parameters or gradients. */
final class AdapterMatrices {
  static final AdapterMatrices NONE =
      new AdapterMatrices(List.of(), List.of(), new DeviceVector(0, 0));

  final DeviceVector source;
  final DeviceVector[] a;
  final DeviceVector[] b;

  /** The tensors that are trained in full. */
  final DeviceVector[] copies;

  private AdapterMatrices(
      List<LoraLayout.Target> targets, List<LoraLayout.Copy> copies, DeviceVector source) {
    this.source = source;
    this.a = targets.stream().map(t -> source.slice(t.a())).toArray(DeviceVector[]::new);
    this.b = targets.stream().map(t -> source.slice(t.b())).toArray(DeviceVector[]::new);
    this.copies =
        copies.stream().map(c -> source.slice(c.trained(), c.size())).toArray(DeviceVector[]::new);
  }

  /** The adapters in {@code vector}; this object if the vector is the same. */
  AdapterMatrices in(DeviceVector vector, LoraLayout layout) {
    return source.equals(vector)
        ? this
        : new AdapterMatrices(layout.targets(), layout.copies(), vector);
  }
}
