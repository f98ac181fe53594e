package org.estafette.algorithm.model.llama;

import org.estafette.algorithm.model.SliceAllocator;
import org.estafette.algorithm.model.TensorSlices;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;

/**
 * Tensors that are used as one: matrices that share their input, or their biases. They are usually
 * adjacent in memory; if padding separates them, a contiguous copy is used.
 */
final class JoinedTensors {
  /** All of them, one after another. */
  final DeviceVector all;

  private final DeviceVector[] parts;
  private final DeviceVector[] copies;

  private JoinedTensors(DeviceVector all, DeviceVector[] parts, DeviceVector[] copies) {
    this.all = all;
    this.parts = parts;
    this.copies = copies;
  }

  /**
   * Joins the named tensors.
   *
   * @param allocator for copies
   */
  static JoinedTensors of(TensorSlices at, SliceAllocator allocator, String... names) {
    Layout layout = at.layout();
    TensorSpec first = layout.get(names[0]);
    long size = 0;
    boolean neighbours = true;
    for (String name : names) {
      TensorSpec tensor = layout.get(name);
      neighbours &= tensor.offset() == first.offset() + size;
      size += tensor.size();
    }
    if (neighbours || at.frozen() != null) {
      return new JoinedTensors(at.of(first, size), new DeviceVector[0], new DeviceVector[0]);
    }
    DeviceVector all = allocator.next(size);
    DeviceVector[] parts = new DeviceVector[names.length];
    DeviceVector[] copies = new DeviceVector[names.length];
    long end = 0;
    for (int i = 0; i < names.length; i++) {
      TensorSpec tensor = layout.get(names[i]);
      parts[i] = at.source().slice(tensor);
      copies[i] = all.slice(end, tensor.size());
      end += tensor.size();
    }
    return new JoinedTensors(all, parts, copies);
  }

  /** Refreshes the copies from the flat vector. */
  void gather(Device device) {
    for (int i = 0; i < parts.length; i++) {
      device.copy(parts[i], copies[i]);
    }
  }

  /** Writes the copies back. */
  void scatter(Device device) {
    for (int i = 0; i < parts.length; i++) {
      device.copy(copies[i], parts[i]);
    }
  }
}
