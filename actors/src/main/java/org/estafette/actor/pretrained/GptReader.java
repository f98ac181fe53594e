package org.estafette.actor.pretrained;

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
    int width = c.positiveInt("n_embd", c.positiveInt("hidden_size", 768));
    return new GptConfig(
        c.positiveInt("vocab_size", 50257),
        c.positiveInt("n_positions", c.positiveInt("max_position_embeddings", 1024)),
        c.positiveInt("n_layer", c.positiveInt("num_hidden_layers", 12)),
        c.positiveInt("n_head", c.positiveInt("num_attention_heads", 12)),
        width,
        c.positiveInt("n_inner", 4 * width),
        c.flag("tie_word_embeddings", true));
  }
}
