package org.estafette.algorithm.model.lora;

import java.util.List;
import org.estafette.device.DeviceVector;

/** The adapters in a vector of parameters or gradients. */
final class AdapterMatrices {
  static final AdapterMatrices NONE = new AdapterMatrices(List.of(), new DeviceVector(0, 0));

  final DeviceVector source;
  final DeviceVector[] a;
  final DeviceVector[] b;

  AdapterMatrices(List<LoraLayout.Target> targets, DeviceVector source) {
    this.source = source;
    this.a = targets.stream().map(t -> source.slice(t.a())).toArray(DeviceVector[]::new);
    this.b = targets.stream().map(t -> source.slice(t.b())).toArray(DeviceVector[]::new);
  }

  /** The adapters in {@code vector}; this object if the vector is the same. */
  AdapterMatrices in(DeviceVector vector, List<LoraLayout.Target> targets) {
    return source.equals(vector) ? this : new AdapterMatrices(targets, vector);
  }
}
