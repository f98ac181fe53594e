package org.estafette.format.gguf;

import static java.util.Map.entry;

import java.util.Map;
import java.util.function.UnaryOperator;
import org.estafette.algorithm.model.GptConfig;
import org.estafette.format.model.ModelFolder;
import org.estafette.memory.TensorSpec;

/** Puts a GPT-2, or a GPT of our own, into llama.cpp's terms. */
final class Gpt2Conversion {
  private static final String BLOCK = "h.";

  private static final TensorNames NAMES =
      new TensorNames(
          BLOCK,
          Map.ofEntries(
              entry("wte", "token_embd"),
              entry("wpe", "position_embd"),
              entry("ln_1", "attn_norm"),
              entry("attn.c_attn", "attn_qkv"),
              entry("attn.c_proj", "attn_output"),
              entry("ln_2", "ffn_norm"),
              entry("mlp.c_fc", "ffn_up"),
              entry("mlp.c_proj", "ffn_down"),
              entry("ln_f", "output_norm"),
              entry("lm_head", "output")));

  private Gpt2Conversion() {}

  static Contents of(ModelFolder folder, GptConfig config, GgufType type) {
    Contents out = new Contents(folder, "gpt2", type, config.tied());
    out.put("block_count", config.layers());
    out.put("context_length", config.context());
    out.put("embedding_length", config.width());
    out.put("feed_forward_length", config.inner());
    out.put("attention.head_count", config.heads());
    out.put("attention.layer_norm_epsilon", 1e-5);
    for (TensorSpec tensor : config.layout().tensors()) {
      if (tensor.name().startsWith(BLOCK) && tensor.shape().size() == 2) {
        out.addTransposed(NAMES.of(tensor.name()), tensor);
      } else {
        out.add(NAMES.of(tensor.name()), tensor, UnaryOperator.identity());
      }
    }
    return out;
  }
}
