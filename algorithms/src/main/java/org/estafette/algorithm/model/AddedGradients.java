package org.estafette.algorithm.model;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.memory.TensorSpec;

/**
 * The tensors of a gradient that a batch's passes add to from the first one on, such as biases and
 * norms. The others, large matrices, are written by the first pass and need no zeros.
 */
public final class AddedGradients {
  /** Neighbouring tensors are one piece. */
  private final List<DeviceVector> pieces = new ArrayList<>();

  /**
   * Finds them.
   *
   * @param gradient if the model is frozen, there is nothing to zero
   */
  public AddedGradients(TensorSlices gradient, Predicate<TensorSpec> added) {
    if (gradient.frozen() != null) {
      return;
    }
    long from = -1;
    long end = -1;
    for (TensorSpec t : gradient.layout().tensors()) {
      if (added.test(t)) {
        from = from < 0 ? t.offset() : from;
        end = t.offset() + t.size();
      } else if (from >= 0) {
        pieces.add(gradient.source().slice(from, end - from));
        from = -1;
      }
    }
    if (from >= 0) {
      pieces.add(gradient.source().slice(from, end - from));
    }
  }

  /** Zeroes them. */
  public void clear(Device device) {
    // By index: this runs too rarely for the JIT to remove an iterator.
    for (int i = 0; i < pieces.size(); i++) {
      device.fill(pieces.get(i), 0);
    }
  }
}
