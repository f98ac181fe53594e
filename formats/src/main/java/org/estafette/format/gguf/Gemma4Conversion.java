package org.estafette.format.gguf;

import static java.util.Map.entry;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Arrays;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Puts the text model of Gemma 4 into llama.cpp's terms. */
final class Gemma4Conversion {
  private static final String HEAD = "self_attn.q_norm.weight";

  /** A frequency that is divided by this does not rotate. */
  private static final float STILL = 1e30f;

  private static final TensorNames NAMES =
      TensorNames.llama(false)
          .with(
              Map.ofEntries(
                  entry("model.embed_tokens_per_layer", "per_layer_token_embd"),
                  entry("model.per_layer_model_projection", "per_layer_model_proj"),
                  entry("model.per_layer_projection_norm", "per_layer_proj_norm"),
                  entry("per_layer_input_gate", "inp_gate"),
                  entry("per_layer_projection", "proj"),
                  entry("post_per_layer_input_norm", "post_norm"),
                  entry("layer_scalar", "layer_output_scale.weight"),
                  entry("router.proj", "ffn_gate_inp"),
                  entry("router.scale", "ffn_gate_inp.scale"),
                  entry("router.per_expert_scale", "ffn_down_exps.scale"),
                  entry("experts.gate_up_proj", "ffn_gate_up_exps.weight"),
                  entry("experts.down_proj", "ffn_down_exps.weight"),
                  entry("pre_feedforward_layernorm_2", "pre_ffw_norm_2"),
                  entry("post_feedforward_layernorm_1", "post_ffw_norm_1"),
                  entry("post_feedforward_layernorm_2", "post_ffw_norm_2")));

  private Gemma4Conversion() {}

  static Contents of(ListedConversion model) {
    model.expect("hidden_activation", "gelu_pytorch_tanh");
    model.expect("use_bidirectional_attention", "vision");
    JsonNode config = model.config;
    Contents out = model.out;
    putAttention(model);
    out.put("feed_forward_length", model.perBlock(b -> model.length(b, "mlp.up_proj.weight")));
    out.put(
        "embedding_length_per_layer_input", config.path("hidden_size_per_layer_input").asInt(256));
    // Without the key, llama.cpp would take Gemma 2's limit.
    out.put("final_logit_softcapping", config.path("final_logit_softcapping").asDouble(0));
    if (model.has(0, "router.proj.weight")) {
      out.put("expert_count", model.length(0, "router.proj.weight"));
      out.put("expert_used_count", config.path("top_k_experts").asInt());
      out.put("expert_feed_forward_length", config.path("moe_intermediate_size").asInt());
    }
    return model.withTensors(NAMES, _ -> UnaryOperator.identity());
  }

  private static void putAttention(ListedConversion model) {
    JsonNode config = model.config;
    int layers = model.layers();
    boolean[] slides = new boolean[layers];
    for (int block = 0; block < layers - 1; block++) { // The last one never does.
      String usual = (block + 1) % 6 == 0 ? "full_attention" : "sliding_attention";
      slides[block] = config.path("layer_types").path(block).asText(usual).startsWith("sliding");
    }
    int shared = config.path("num_kv_shared_layers").asInt(0);
    int own = layers - shared;
    if (own < 2 || !slides[0] || (shared > 0 && (slides[own - 1] || !slides[own - 2]))) {
      throw new IllegalArgumentException(
          "llama.cpp's gemma4 has no such layer_types (expected a window in the first block, and"
              + " one block with a window and then one without before those that share keys)");
    }
    Contents out = model.out;
    int local = model.putHeads(0, 1);
    int global = model.length(layers - 1, HEAD);
    out.put(
        "attention.head_count_kv",
        model.perBlock(block -> {
          int source = block < own ? block : own - (slides[block] ? 2 : 1);
          return model.length(source, "self_attn.k_proj.weight") / model.length(source, HEAD);
        }));
    for (String key :
        new String[] {"attention.key_length", "attention.value_length", "rope.dimension_count"}) {
      out.put(key, global);
      out.put(key + "_swa", local);
    }
    out.put("attention.sliding_window", config.path("sliding_window").asInt(512));
    out.put("attention.sliding_window_pattern", slides);
    out.put("attention.shared_kv_layers", shared);
    putRotations(config.path("rope_parameters"), global, out);
  }

  /** Blocks without a window rotate only the first pairs of a head. */
  private static void putRotations(JsonNode rope, int head, Contents out) {
    JsonNode local = rope.path("sliding_attention");
    JsonNode global = rope.path("full_attention");
    ListedConversion.expect(local, "rope_type", "default");
    ListedConversion.expect(global, "rope_type", "proportional");
    ListedConversion.expect(global, "factor", "1.0");
    out.put("rope.freq_base_swa", local.path("rope_theta").asDouble(1e4));
    out.put("rope.freq_base", global.path("rope_theta").asDouble(1e6));
    double share = global.path("partial_rotary_factor").asDouble(rope.isObject() ? 1 : 0.25);
    float[] divisors = new float[head / 2];
    Arrays.fill(divisors, STILL);
    Arrays.fill(divisors, 0, (int) (share * head / 2), 1);
    out.addConstant("rope_freqs.weight", divisors);
  }
}
