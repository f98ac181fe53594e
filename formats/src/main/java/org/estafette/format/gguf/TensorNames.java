package org.estafette.format.gguf;

import static java.util.Map.entry;

import java.util.HashMap;
import java.util.Map;

/**
 * Translates the names of tensors into those of llama.cpp.
 *
 * @param block what stands before the number of a block
 * @param modules llama.cpp's name for each module, without the block and "weight" or "bias", or for
 *     a whole tensor
 */
record TensorNames(String block, Map<String, String> modules) {
  /**
   * Those of models like Llama.
   *
   * @param onlyBefore whether blocks have norms only before their two parts
   */
  static TensorNames llama(boolean onlyBefore) {
    return new TensorNames(
        "model.layers.",
        Map.ofEntries(
            entry("model.embed_tokens", "token_embd"),
            entry("input_layernorm", "attn_norm"),
            entry("self_attn.q_proj", "attn_q"),
            entry("self_attn.k_proj", "attn_k"),
            entry("self_attn.v_proj", "attn_v"),
            entry("self_attn.qkv_proj", "attn_qkv"),
            entry("self_attn.q_norm", "attn_q_norm"),
            entry("self_attn.k_norm", "attn_k_norm"),
            entry("self_attn.o_proj", "attn_output"),
            entry("post_attention_layernorm", onlyBefore ? "ffn_norm" : "post_attention_norm"),
            entry("pre_feedforward_layernorm", "ffn_norm"),
            entry("mlp.gate_proj", "ffn_gate"),
            entry("mlp.up_proj", "ffn_up"),
            entry("mlp.gate_up_proj", "ffn_up"),
            entry("mlp.down_proj", "ffn_down"),
            entry("post_feedforward_layernorm", "post_ffw_norm"),
            entry("model.norm", "output_norm"),
            entry("lm_head", "output")));
  }

  TensorNames with(Map<String, String> more) {
    Map<String, String> all = new HashMap<>(modules);
    all.putAll(more);
    return new TensorNames(block, all);
  }

  /**
   * @throws IllegalArgumentException if llama.cpp has no such tensor
   */
  String of(String tensor) {
    int from = tensor.startsWith(block) ? tensor.indexOf('.', block.length()) + 1 : 0;
    int to =
        modules.containsKey(tensor.substring(from)) ? tensor.length() : tensor.lastIndexOf('.');
    String module = modules.get(tensor.substring(from, Math.max(from, to)));
    if (module == null) {
      throw new IllegalArgumentException("llama.cpp has no place for the tensor " + tensor);
    }
    String number = from == 0 ? "" : "blk." + tensor.substring(block.length(), from);
    return number + module + tensor.substring(to);
  }
}
