package org.estafette.format.model;

import org.estafette.algorithm.model.DecoderConfig;
import org.estafette.algorithm.model.InitialValues;
import org.estafette.algorithm.model.llama.LlamaConfig;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;

/**
 * The distributions with which transformers begins the built-in families: normal matrices, neutral
 * norms, and zeros for biases and for the row of the padding token.
 */
final class RandomWeights {
  private static final double USUAL_DEVIATION = 0.02;

  private RandomWeights() {}

  static Float32Vector draw(DecoderConfig model, ConfigJson config, String table, long seed) {
    Layout layout = model.layout();
    Float32Vector weights = Float32Vector.allocate(layout.length());
    double deviation = config.positive("initializer_range", USUAL_DEVIATION);
    boolean zeroCentered = model instanceof LlamaConfig llama && llama.variant().zeroCentered();
    for (TensorSpec tensor : layout.tensors()) {
      String name = tensor.name();
      if (tensor.shape().size() > 1) {
        // Only GPT-2 scales the projections into the residual stream.
        double scale = name.endsWith(".c_proj.weight") ? Math.sqrt(2.0 * model.layers()) : 1;
        InitialValues.normal(weights, layout, name, deviation / scale, seed);
      } else if (name.endsWith(".weight") && !zeroCentered) {
        InitialValues.constant(weights, layout, name, 1);
      }
    }
    long padding = (long) config.number("pad_token_id", -1);
    // A tied table is drawn once more as the output matrix, which has no such row.
    boolean isTied = !(model instanceof LlamaConfig llama) || llama.tied();
    if (!isTied && padding >= 0 && padding < model.vocabulary()) {
      long first = layout.get(table).offset() + padding * model.width();
      for (int i = 0; i < model.width(); i++) {
        weights.set(first + i, 0);
      }
    }
    return weights;
  }
}
