package org.estafette.algorithm.model;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.memory.TensorSpec;

/** A decoder's parameters or gradients, as slices of one flat vector. */
public abstract class DecoderTensors {
  /** Where the tensors are. */
  public final TensorSlices at;

  /** The tensors to zero before a batch; adjacent ones are merged. */
  private final List<DeviceVector> accumulated = new ArrayList<>();

  /**
   * @param isAccumulated selects the gradients that every pass adds to, such as those of biases and
   *     norms. The others, large matrices, are overwritten by the first pass and need no zeroing
   */
  protected DecoderTensors(TensorSlices at, Predicate<TensorSpec> isAccumulated) {
    this.at = at;
    if (at.frozen() != null) {
      return;
    }
    long from = -1;
    long end = -1;
    for (TensorSpec t : at.layout().tensors()) {
      if (isAccumulated.test(t)) {
        from = from < 0 ? t.offset() : from;
        end = t.offset() + t.size();
      } else if (from >= 0) {
        accumulated.add(at.source().slice(from, end - from));
        from = -1;
      }
    }
    if (from >= 0) {
      accumulated.add(at.source().slice(from, end - from));
    }
  }

  /** [vocabulary, width]: the output matrix, which may be the token table. */
  protected abstract DeviceVector output();

  /** Refreshes any working copies from the flat vector. */
  protected void gather(Device device) {}

  /** Writes any working copies back to the flat vector. */
  protected void scatter(Device device) {}

  /** Zeroes the accumulated gradients. */
  final void clear(Device device) {
    // By index: this runs too rarely for the JIT to remove an iterator.
    for (int i = 0; i < accumulated.size(); i++) {
      device.fill(accumulated.get(i), 0);
    }
  }
}
