package org.estafette.algorithm.train;

import org.estafette.algorithm.model.Model;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.memory.Coverage;

/** The parameters that a trainer must leave as they are, whatever its optimizer does. */
final class Uncovered {
  private final Device device;
  private final Model model;
  private int shard = -1;
  private Coverage coverage = Coverage.ALL;
  private Coverage rest = Coverage.NONE;

  Uncovered(Device device, Model model) {
    this.device = device;
    this.model = model;
  }

  /** Begins a round on that shard. */
  void select(int next) {
    if (next != shard) {
      coverage = coverage(next);
      rest = coverage.rest(model.layout().length());
      shard = next;
    }
  }

  /**
   * What is trained on a shard; {@link Coverage#ALL} if nothing is left out.
   *
   * @throws IllegalArgumentException if the model's coverage is empty or reaches past its layout
   */
  Coverage coverage(int ofShard) {
    Coverage given = model.coverage(ofShard);
    long length = model.layout().length();
    if (!given.isAll() && (given.ranges() == 0 || given.end() > length)) {
      throw new IllegalArgumentException(
          "the model's coverage ends at " + given.end() + " (expected 1 … " + length + ")");
    }
    return given.size() >= length ? Coverage.ALL : given;
  }

  /** What the latest round trained. */
  Coverage coverage() {
    return coverage;
  }

  boolean isEmpty() {
    return rest.ranges() == 0;
  }

  /** Sets the uncovered parameters to 0 in a gradient or a pseudo-gradient. */
  void clear(DeviceVector vector) {
    for (int r = 0; r < rest.ranges(); r++) {
      device.fill(slice(vector, r), 0);
    }
  }

  /** Copies the uncovered parameters, which undoes weight decay and noise in them. */
  void copy(DeviceVector from, DeviceVector to) {
    for (int r = 0; r < rest.ranges(); r++) {
      device.copy(slice(from, r), slice(to, r));
    }
  }

  private DeviceVector slice(DeviceVector vector, int range) {
    return vector.slice(rest.from(range), rest.to(range) - rest.from(range));
  }
}
