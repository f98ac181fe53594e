package org.estafette.algorithm.model.lora;

import java.lang.foreign.MemorySegment;
import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.device.DeviceVector;
import org.estafette.memory.Float32Vector;

/**
 * Adds adapters to matrices on a device.
 *
 * @param scaled working space for A, scaled
 */
public record Adapters(Device device, DeviceVector scaled) {

  /** Elements of working space. */
  static long workspace(LoraLayout layout) {
    return layout.targets().stream().mapToLong(t -> t.a().size()).max().orElse(0);
  }

  /** weights += scale·B·A. */
  void add(LoraLayout.Target t, DeviceVector a, DeviceVector b, DeviceVector weights) {
    int r = t.rank();
    DeviceVector factor = scaled.slice(0, a.length());
    device.copy(a, factor);
    device.scale(factor, t.scale());
    if (t.transposed()) {
      device.multiply(true, true, t.inputs(), t.outputs(), r, factor, b, true, weights);
    } else {
      device.multiply(false, false, t.outputs(), t.inputs(), r, b, factor, true, weights);
    }
  }

  /**
   * Merges adapters permanently into a model's weights.
   *
   * @param weights of the model, changed in place
   */
  public static void merge(
      Device device, LoraLayout layout, Float32Vector adapters, Float32Vector weights) {
    for (LoraLayout.Copy c : layout.copies()) {
      MemorySegment.copy(
          adapters.segment(),
          c.trained() * Float.BYTES,
          weights.segment(),
          c.original() * Float.BYTES,
          c.size() * Float.BYTES);
    }
    for (LoraLayout.Target t : layout.targets()) {
      long a = t.a().size();
      long b = t.b().size();
      long w = t.matrix().size();
      try (DeviceArena arena = device.allocate("an adapter", 2 * a + b + w)) {
        DeviceVector all = arena.all();
        DeviceVector first = all.slice(0, a);
        DeviceVector second = all.slice(a, b);
        DeviceVector matrix = all.slice(a + b, w);
        Float32Vector target = weights.view(t.matrix());
        device.upload(adapters.view(t.a()), first);
        device.upload(adapters.view(t.b()), second);
        device.upload(target, matrix);
        new Adapters(device, all.slice(a + b + w, a)).add(t, first, second, matrix);
        device.download(matrix, target);
      }
    }
  }
}
