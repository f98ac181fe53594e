package org.estafette.algorithm.train;

import org.estafette.device.DeviceVector;

/**
 * The loss of a step that is not taken on a batch of the dataset, such as one on sampled answers.
 */
@FunctionalInterface
public interface StepLoss {
  /** Writes the gradient, and returns the loss. */
  double lossAndGradient(DeviceVector parameters, DeviceVector gradient);
}
