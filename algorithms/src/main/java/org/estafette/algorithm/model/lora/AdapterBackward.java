package org.estafette.algorithm.model.lora;

import org.estafette.algorithm.data.Batch;
import org.estafette.device.DeviceVector;

/** A way to compute the gradients of adapters. */
interface AdapterBackward {
  /**
   * The mean loss over the batch.
   *
   * @param merged the model's weights with the adapters added
   * @param gradient zero; receives the gradients, those of A and B without their scale
   */
  double lossAndGradient(
      Batch batch, DeviceVector merged, AdapterMatrices parameters, AdapterMatrices gradient);
}
