package org.estafette.algorithm.model;

import org.estafette.device.DeviceVector;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;
import org.jspecify.annotations.Nullable;

/**
 * Where a model's tensors are in a flat vector of parameters or gradients.
 *
 * @param frozen null unless the model is frozen. If it is, matrices get empty slices, and all
 *     biases and norms share the start of {@code source}, which is never read
 */
public record TensorSlices(Layout layout, DeviceVector source, @Nullable FrozenProducts frozen) {
  /** Elements that a frozen model's biases and norms need. */
  public static long ofFrozen(Layout layout) {
    return layout.tensors().stream()
        .filter(TensorSlices::isSmall)
        .mapToLong(TensorSpec::size)
        .sum();
  }

  private static boolean isSmall(TensorSpec tensor) {
    return tensor.shape().size() == 1;
  }

  /** A tensor. */
  public DeviceVector of(String name) {
    TensorSpec tensor = layout.get(name);
    return of(tensor, tensor.size());
  }

  /** Adjacent tensors. */
  public DeviceVector of(TensorSpec first, long size) {
    if (frozen == null) {
      return source.slice(first.offset(), size);
    }
    return source.slice(0, isSmall(first) ? size : 0);
  }
}
