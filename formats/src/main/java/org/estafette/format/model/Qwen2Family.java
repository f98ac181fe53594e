package org.estafette.format.model;

import com.google.auto.service.AutoService;
import java.util.Map;
import org.estafette.algorithm.model.llama.LlamaConfig;
import org.estafette.format.model.GgufArchitecture.Trait;

/** Qwen2 and Qwen2.5 (Yang et al., 2024): biases for queries, keys and values. */
@AutoService(Family.class)
public final class Qwen2Family implements Family {
  @Override
  public String type() {
    return "qwen2";
  }

  @Override
  public Map<String, Object> defaults() {
    return Map.ofEntries(
        Map.entry("vocab_size", 151936),
        Map.entry("intermediate_size", 22016),
        Map.entry("num_key_value_heads", 32),
        Map.entry("max_position_embeddings", 32768),
        Map.entry("sliding_window", 4096));
  }

  @Override
  public void describe(ConfigJson c, LlamaDescription model) {
    model.attentionBias = true;
    if (c.flag("use_sliding_window", false)) {
      model.readWindows(layer -> layer >= (int) c.number("max_window_layers", 28));
    }
  }

  @Override
  public GgufArchitecture gguf(LlamaConfig config) {
    return new GgufArchitecture("qwen2", Trait.BIASES);
  }
}
