package org.estafette.format.model;

import com.google.auto.service.AutoService;
import java.util.Map;

/** Qwen2 and Qwen2.5 (Yang et al., 2024): biases for queries, keys and values. */
@AutoService(Family.class)
public final class Qwen2Family implements Family {
  @Override
  public String type() {
    return "qwen2";
  }

  @Override
  public Map<String, Object> defaults() {
    return Map.of(
        "vocab_size",
        151936,
        "intermediate_size",
        22016,
        "num_key_value_heads",
        32,
        "max_position_embeddings",
        32768,
        "sliding_window",
        4096);
  }

  @Override
  public void describe(ConfigJson c, LlamaDescription model) {
    model.attentionBias = true;
    if (c.flag("use_sliding_window", false)) {
      model.readWindows(layer -> layer >= (int) c.number("max_window_layers", 28));
    }
  }
}
