package org.estafette.bench.gpu;

import java.util.Arrays;
import java.util.function.Consumer;
import org.estafette.device.Device;

/**
 * A computation that must give the same results on two devices.
 *
 * @param name name with the sizes
 * @param work the computation, run once per device with the same data
 * @param discontinuous whether the gradient is discontinuous (ReLU, max pooling), so that a
 *     rounding error can change a component of it completely
 */
record Case(String name, Consumer<Side> work, boolean discontinuous) {
  /**
   * Allowed difference for discontinuous gradients in bfloat16: about one component in a hundred.
   */
  static final double ALLOWED_IF_DISCONTINUOUS = 0.1;

  /** Runs the computation on both devices and compares the results. */
  Agreement compare(Device device, Device reference, double allowed) {
    try (Side mine = new Side(device);
        Side right = new Side(reference)) {
      work.accept(mine);
      work.accept(right);
      return Agreement.of(name, mine.results(), right.results(), allowed);
    }
  }

  /** Whether two runs on the device give bit-identical results. */
  boolean isDeterministic(Device device) {
    try (Side first = new Side(device);
        Side second = new Side(device)) {
      work.accept(first);
      work.accept(second);
      return Arrays.deepEquals(first.results().toArray(), second.results().toArray());
    }
  }
}
