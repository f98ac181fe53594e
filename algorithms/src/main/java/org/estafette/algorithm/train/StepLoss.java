package org.estafette.algorithm.train;

import org.estafette.device.DeviceVector;

/** The loss of a step that is no batch of the data. */
@FunctionalInterface
public interface StepLoss {
  /** Writes the gradient, and returns the loss. */
  double lossAndGradient(DeviceVector parameters, DeviceVector gradient);
}
