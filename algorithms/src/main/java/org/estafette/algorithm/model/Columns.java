package org.estafette.algorithm.model;

import org.estafette.device.DeviceVector;

/** Some adjacent columns of wider matrices. */
final class Columns {
  final int count;
  private final int first;

  /** The latest result, kept so that steps allocate nothing. */
  private DeviceVector matrix = new DeviceVector(0, 0);

  private DeviceVector block = matrix;

  Columns(int first, int count) {
    this.first = first;
    this.count = count;
  }

  /** A matrix from the first element of these columns on. */
  DeviceVector of(DeviceVector wider) {
    if (!wider.equals(matrix)) {
      block = wider.slice(first, wider.length() - first);
      matrix = wider;
    }
    return block;
  }
}
