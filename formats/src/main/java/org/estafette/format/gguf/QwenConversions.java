package org.estafette.format.gguf;

import static java.util.Map.entry;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import java.util.function.IntUnaryOperator;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.estafette.format.gguf.GgufWriter.Rows;
import org.estafette.notice.Require;

/** Puts Qwen3's mixtures of experts, and the dense models of Qwen3.5, into llama.cpp's terms. */
final class QwenConversions {
  private static final TensorNames MIXTURE =
      TensorNames.llama(true)
          .with(
              Map.of(
                  "mlp.gate", "ffn_gate_inp",
                  "mlp.experts.gate_proj", "ffn_gate_exps",
                  "mlp.experts.up_proj", "ffn_up_exps",
                  "mlp.experts.down_proj", "ffn_down_exps"));

  private static final TensorNames HYBRID =
      TensorNames.llama(false)
          .with(
              Map.ofEntries(
                  entry("linear_attn.in_proj_qkv", "attn_qkv"),
                  entry("linear_attn.in_proj_z", "attn_gate"),
                  entry("linear_attn.in_proj_a", "ssm_alpha"),
                  entry("linear_attn.in_proj_b", "ssm_beta"),
                  entry("linear_attn.conv1d", "ssm_conv1d"),
                  entry("linear_attn.A_log", "ssm_a"),
                  entry("linear_attn.dt_bias", "ssm_dt.bias"),
                  entry("linear_attn.norm", "ssm_norm"),
                  entry("linear_attn.out_proj", "ssm_out")));

  private QwenConversions() {}

  static Contents qwen3Moe(ListedConversion model) {
    model.expect("use_sliding_window", "false");
    Require.argument(
        model.config.path("norm_topk_prob").asBoolean(),
        "llama.cpp's qwen3moe always normalizes the weights of the chosen experts (expected"
            + " norm_topk_prob to be true)");
    Contents out = model.out;
    out.put("rope.dimension_count", model.putHeads(0, 1));
    putRotation(model);
    out.put("feed_forward_length", model.config.path("intermediate_size").asInt(6144));
    // These fail for a block without experts, which llama.cpp does not have.
    out.put("expert_count", model.perBlock(block -> model.length(block, "mlp.gate.weight")));
    out.put("expert_feed_forward_length", model.length(0, "mlp.experts.0.up_proj.weight"));
    out.put("expert_used_count", model.config.path("num_experts_per_tok").asInt(8));
    return model.withTensors(MIXTURE, _ -> UnaryOperator.identity());
  }

  /** Returns its settings, which transformers 4 and 5 keep in different places. */
  private static JsonNode putRotation(ListedConversion model) {
    model.expect("hidden_act", "silu");
    JsonNode config = model.config;
    JsonNode rope =
        Stream.of(config.path("rope_scaling"), config.path("rope_parameters"), config)
            .filter(JsonNode::isObject)
            .findFirst()
            .orElseThrow();
    ListedConversion.expect(rope, "rope_type", "default");
    ListedConversion.expect(rope, "type", "default");
    model.out.put(
        "rope.freq_base",
        rope.path("rope_theta").asDouble(config.path("rope_theta").asDouble(1e4)));
    return rope;
  }

  static Contents qwen35(ListedConversion model) {
    int period = period(model);
    JsonNode config = model.config;
    Contents out = model.out;
    // Each query comes with a gate.
    int head = model.putHeads(period - 1, 2);
    JsonNode rope = putRotation(model);
    double share = config.path("partial_rotary_factor").asDouble(0.25);
    out.put(
        "rope.dimension_count", (int) (head * rope.path("partial_rotary_factor").asDouble(share)));
    int[] sections = {11, 11, 10, 0};
    for (int i = 0; i < 3; i++) {
      sections[i] = rope.path("mrope_section").path(i).asInt(sections[i]);
    }
    out.put("rope.dimension_sections", sections);
    out.put("feed_forward_length", model.length(0, "mlp.up_proj.weight"));
    out.put("full_attention_interval", period);

    int width = model.length(0, "linear_attn.norm.weight");
    int values = model.length(0, "linear_attn.A_log");
    int keys = config.path("linear_num_key_heads").asInt(16);
    Require.argument(
        model.length(0, "linear_attn.in_proj_qkv.weight") == (2 * keys + values) * width,
        "llama.cpp's qwen35 has one width for the heads of linear attention (expected"
            + " linear_key_head_dim to be linear_value_head_dim)");
    out.put("ssm.conv_kernel", config.path("linear_conv_kernel_dim").asInt(4));
    out.put("ssm.state_size", width);
    out.put("ssm.group_count", keys);
    out.put("ssm.time_step_rank", values);
    out.put("ssm.inner_size", values * width);
    return model.withTensors(HYBRID, name -> change(name, keys, values, width));
  }

  /** Every so many blocks have full attention. */
  private static int period(ListedConversion model) {
    int[] full =
        IntStream.range(0, model.layers())
            .filter(block -> model.has(block, "self_attn.q_proj.weight"))
            .toArray();
    int period = full.length == 0 ? 1 : full[0] + 1;
    if (period == 1
        || full.length != model.layers() / period
        || IntStream.of(full).anyMatch(block -> (block + 1) % period != 0)) {
      throw new IllegalArgumentException(
          "llama.cpp's qwen35 has no such layer_types (expected full attention in every n-th"
              + " block)");
    }
    return period;
  }

  /**
   * transformers keeps together the value heads that share a key head. llama.cpp takes the key
   * heads in turn, again and again.
   */
  private static UnaryOperator<Rows> change(String name, int keys, int values, int width) {
    IntUnaryOperator head = h -> h % keys * (values / keys) + h / keys;
    IntUnaryOperator element = i -> head.applyAsInt(i / width) * width + i % width;
    int first = 2 * keys * width;
    return switch (name.replaceFirst("^blk\\.\\d+\\.", "")) {
      case "attn_qkv.weight", "ssm_conv1d.weight" ->
          rows -> rows.reordered(r -> r < first ? r : first + element.applyAsInt(r - first));
      case "attn_gate.weight" -> rows -> rows.reordered(element);
      case "ssm_alpha.weight", "ssm_beta.weight" -> rows -> rows.reordered(head);
      case "ssm_out.weight" -> rows -> rows.withColumns(element);
      case "ssm_dt.bias" -> rows -> rows.withColumns(head);
      case "ssm_a" -> rows -> rows.withColumns(head).map(log -> -Math.exp(log));
      case "ssm_norm.weight" -> rows -> rows;
      // The other norms store their distance from 1.
      default -> rows -> name.endsWith("_norm.weight") ? rows.map(x -> x + 1) : rows;
    };
  }
}
