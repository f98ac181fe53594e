package org.estafette.algorithm.train;

import org.apiguardian.api.API;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.model.Model;
import org.estafette.device.DeviceVector;

/**
 * Changes each training batch before the model learns from it. Validation data stays as it is.
 * Every worker has its own instance, which may keep buffers.
 */
@API(status = API.Status.STABLE)
@FunctionalInterface
public interface DataTransform {
  /** Leaves batches as they are. */
  DataTransform NONE = (batch, key, model, parameters) -> {};

  /**
   * Changes a batch in place.
   *
   * @param key for {@code CounterRandom}: it follows from the seed and the batch's place in the
   *     data
   * @param model the worker's, for transforms that search for inputs with a high loss
   * @param parameters the model's at this step; they must not be changed
   */
  void apply(Batch batch, long key, Model model, DeviceVector parameters);

  /**
   * Is called before a run starts, with a model like the workers' that must not compute.
   *
   * @throws IllegalArgumentException if the transform cannot work with it; the message should say
   *     why
   */
  default void check(Model model) {}
}
