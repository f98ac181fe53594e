package org.estafette.algorithm.loss;

import org.apiguardian.api.API;
import org.estafette.algorithm.model.Model;
import org.estafette.device.Device;

/**
 * What training minimises. The trainers of a node share one, each from its own thread, so state
 * that changes belongs into the models that it returns, or must be thread-safe.
 */
@API(status = API.Status.STABLE)
@FunctionalInterface
public interface Loss {
  /**
   * The model with this loss in place of its own, usually a {@link LossModel}. Called for each
   * trainer, and for probes that are never run, so it should allocate nothing on the device.
   *
   * @param model gives the cross-entropy and its gradient; closed with the result
   * @return a model of the same layout. Its {@code lossAndGradient} and {@code loss} are for
   *     training, and its {@code score} is for validation
   * @throws IllegalArgumentException if the loss cannot work with this model
   */
  Model applyTo(Model model, Device device);

  /**
   * Like {@link #applyTo}, for a model that is only validated, and so needs no memory for
   * gradients. On the CPU its {@code score} must not write to the parameters, which others read at
   * the same time.
   */
  default Model applyForValidation(Model model, Device device) {
    return applyTo(model, device);
  }
}
