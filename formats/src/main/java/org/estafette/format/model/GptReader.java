package org.estafette.format.model;

import org.estafette.algorithm.model.GptConfig;

/** Reads the config.json of a GPT-2. Missing values are those of transformers' GPT2Config. */
final class GptReader {
  private GptReader() {}

  static GptConfig read(ConfigJson c) {
    // All three are the tanh approximation.
    c.oneOf("activation_function", "gelu_new", "gelu_pytorch_tanh", "gelu_fast");
    c.expect("layer_norm_epsilon", 1e-5);
    c.expect("scale_attn_weights", true);
    c.expect("scale_attn_by_inverse_layer_idx", false);
    c.expect("add_cross_attention", false);
    // The names that all families share win over GPT-2's own.
    int width = c.positiveInt("hidden_size", c.positiveInt("n_embd", 768));
    return new GptConfig(
        c.positiveInt("vocab_size", 50257),
        c.positiveInt("max_position_embeddings", c.positiveInt("n_positions", 1024)),
        c.positiveInt("num_hidden_layers", c.positiveInt("n_layer", 12)),
        c.positiveInt("num_attention_heads", c.positiveInt("n_head", 12)),
        width,
        c.positiveInt("n_inner", 4 * width),
        c.flag("tie_word_embeddings", true));
  }
}
