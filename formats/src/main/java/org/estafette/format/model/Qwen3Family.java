package org.estafette.format.model;

import com.google.auto.service.AutoService;
import java.util.Map;
import org.estafette.algorithm.model.llama.LlamaConfig;
import org.estafette.format.model.GgufArchitecture.Trait;

/** Qwen3 (Yang et al., 2025): each query and key is normed. */
@AutoService(Family.class)
public final class Qwen3Family implements Family {
  @Override
  public String type() {
    return "qwen3";
  }

  @Override
  public Map<String, Object> defaults() {
    return Map.ofEntries(
        Map.entry("vocab_size", 151936),
        Map.entry("intermediate_size", 22016),
        Map.entry("num_key_value_heads", 32),
        Map.entry("max_position_embeddings", 32768),
        Map.entry("sliding_window", 4096),
        Map.entry("head_dim", 128));
  }

  @Override
  public void describe(ConfigJson c, LlamaDescription model) {
    model.readAttentionBias();
    model.normedHeads = true;
    if (c.flag("use_sliding_window", false)) {
      model.readWindows(layer -> layer >= (int) c.number("max_window_layers", 28));
    }
  }

  @Override
  public GgufArchitecture gguf(LlamaConfig config) {
    return new GgufArchitecture("qwen3", Trait.ANY_HEAD_WIDTH);
  }
}
