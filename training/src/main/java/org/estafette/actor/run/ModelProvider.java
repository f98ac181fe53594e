package org.estafette.actor.run;

import java.util.Map;
import org.apiguardian.api.API;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.model.Model;
import org.estafette.device.Device;

/**
 * Makes a model from a few values.
 *
 * @deprecated implement {@link org.estafette.algorithm.model.ModelProvider}, whose request holds
 *     the same values
 */
@API(status = API.Status.DEPRECATED)
@Deprecated
@FunctionalInterface
public interface ModelProvider extends org.estafette.algorithm.model.ModelProvider {
  /**
   * A new model for one worker.
   *
   * @param device holds the worker's state
   * @param dataset to train on
   * @param batch samples per step
   * @param options {@code estafette.model.options}
   */
  Model create(Device device, Dataset dataset, int batch, Map<String, String> options);

  @Override
  default Model create(Request request) {
    return create(request.device(), request.dataset(), request.batch(), request.options());
  }
}
