package org.estafette.format.model;

import com.google.auto.service.AutoService;
import java.util.Map;
import org.estafette.algorithm.model.llama.LlamaConfig;

/** Mistral (Jiang et al., 2023): sliding windows. */
@AutoService(Family.class)
public final class MistralFamily implements Family {
  @Override
  public String type() {
    return "mistral";
  }

  @Override
  public Map<String, Object> defaults() {
    return Map.ofEntries(
        Map.entry("intermediate_size", 14336),
        Map.entry("num_key_value_heads", 8),
        Map.entry("max_position_embeddings", 131072),
        Map.entry("sliding_window", 4096));
  }

  @Override
  public void describe(ConfigJson c, LlamaDescription model) {
    model.readWindows(layer -> true);
  }

  @Override
  public GgufArchitecture gguf(LlamaConfig config) {
    return new LlamaFamily().gguf(config);
  }
}
