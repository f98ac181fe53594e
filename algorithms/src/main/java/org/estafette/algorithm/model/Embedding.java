package org.estafette.algorithm.model;

import org.estafette.device.DeviceVector;

/** A table with a row for each token or position. It hides whether it is trained or frozen. */
public interface Embedding {
  /** out row r = table[indices[r]]. */
  void forward(DeviceVector indices, DeviceVector out, int rows);

  /** Adds to the gradients of its parameters, for the rows of the latest forward pass. */
  void backward(DeviceVector indices, DeviceVector dOut, int rows);
}
