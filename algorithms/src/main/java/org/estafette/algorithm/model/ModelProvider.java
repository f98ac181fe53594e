package org.estafette.algorithm.model;

import java.util.Map;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.method.MethodProvider;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.device.Device;

/**
 * Makes a model: those that come along and those of users. {@code estafette.model.kind} gives its
 * name, or names its class, which is public and has a public constructor without parameters. It is
 * asked on every node, once a worker.
 */
@FunctionalInterface
public interface ModelProvider extends MethodProvider {
  /**
   * A model of its own for one worker.
   *
   * @throws IllegalArgumentException if an option makes no sense, or the model cannot learn such
   *     data; say which
   */
  Model create(Request request);

  /** Width of the hidden layers, which a tuned learning rate follows; 0 if it is not known. */
  default int width(OptionValues values) {
    return 0;
  }

  /**
   * What Python's transformers wants in the config.json beside the weights, whose tensors then have
   * the names of GPT-2's state dict; empty for a model that it does not know.
   */
  default Map<String, Object> transformersConfig(int context, OptionValues values) {
    return Map.of();
  }

  /**
   * The same for a model whose form depends on the data, such as on the number of tokens that the
   * dataset's {@linkplain Dataset#tokenizer() tokenizer} has.
   */
  default Map<String, Object> transformersConfig(Request request) {
    return transformersConfig(request.context(), request.values());
  }

  /**
   * What the model is for.
   *
   * @param device where the worker's state lives
   * @param dataset what will be trained on
   * @param batch samples of a step
   * @param context most tokens of a sequence, for models of text
   * @param values of the options that {@link #methodInfo} declares
   * @param options {@code estafette.model.options}, as text
   * @param limits batch and context again, with how much memory a language model may take
   */
  record Request(
      Device device,
      Dataset dataset,
      int batch,
      int context,
      OptionValues values,
      Map<String, String> options,
      TextLimits limits) {
    /** A whole batch may be in memory at once. */
    public Request(
        Device device,
        Dataset dataset,
        int batch,
        int context,
        OptionValues values,
        Map<String, String> options) {
      this(device, dataset, batch, context, values, options, TextLimits.of(batch, context));
    }

    /** The value of an option that the model declares. */
    public <T> T get(Option<T> option) {
      return values.get(option);
    }

    /**
     * Features of a row of the dataset.
     *
     * @throws IllegalArgumentException if it gives text
     */
    public int width() {
      if (dataset.newBatch(1) instanceof Batch.Rows rows) {
        return rows.width();
      }
      throw new IllegalArgumentException(
          "it needs rows of features, and estafette.data.kind gives text; choose model.kind = gpt"
              + " or data.kind = mixture");
    }
  }
}
