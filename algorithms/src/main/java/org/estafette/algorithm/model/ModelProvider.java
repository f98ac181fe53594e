package org.estafette.algorithm.model;

import java.util.Map;
import org.apiguardian.api.API;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.method.MethodProvider;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.device.Device;

/**
 * Creates a built-in or user-defined model. {@code estafette.model.kind} selects it by name or by
 * class name; the class must be public and have a public no-argument constructor. It is called once
 * per worker on every node.
 */
@API(status = API.Status.STABLE)
@FunctionalInterface
public interface ModelProvider extends MethodProvider {
  /**
   * Creates a new model for one worker.
   *
   * @throws IllegalArgumentException if an option is invalid or the model does not suit the data;
   *     the message should say which
   */
  Model create(Request request);

  /** Width of the hidden layers, used to scale a tuned learning rate; 0 if it is not known. */
  default int width(OptionValues values) {
    return 0;
  }

  /**
   * The config.json with which Python's transformers loads the weights, whose tensors must then be
   * named as in GPT-2's state dict; empty if transformers does not support the model.
   */
  default Map<String, Object> transformersConfig(int context, OptionValues values) {
    return Map.of();
  }

  /**
   * Like {@link #transformersConfig(int, OptionValues)}, for a model whose shape depends on the
   * data, for example on the vocabulary size of the dataset's {@linkplain Dataset#tokenizer()
   * tokenizer}.
   */
  default Map<String, Object> transformersConfig(Request request) {
    return transformersConfig(request.context(), request.values());
  }

  /**
   * The settings with which to create a model.
   *
   * @param device where the worker's state lives
   * @param batch samples of a step
   * @param context maximum tokens per sequence, for models of text
   * @param values of the options that {@link #methodInfo} declares
   * @param options {@code estafette.model.options}, as text
   * @param limits batch and context, together with a language model's memory limits
   */
  record Request(
      Device device,
      Dataset dataset,
      int batch,
      int context,
      OptionValues values,
      Map<String, String> options,
      TextLimits limits) {

    /** The value of an option that the model declares. */
    public <T> T get(Option<T> option) {
      return values.get(option);
    }

    /**
     * Features of a row of the dataset.
     *
     * @throws IllegalArgumentException if the dataset provides text
     */
    public int width() {
      if (dataset.newBatch(1) instanceof Batch.Rows rows) {
        return rows.width();
      }
      throw new IllegalArgumentException(
          "it needs rows of features, but estafette.data.kind provides text; choose model.kind ="
              + " gpt or data.kind = mixture");
    }
  }
}
