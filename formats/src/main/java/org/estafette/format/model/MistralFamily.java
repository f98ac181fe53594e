package org.estafette.format.model;

import com.google.auto.service.AutoService;
import java.util.Map;

/** Mistral (Jiang et al., 2023): sliding windows. */
@AutoService(Family.class)
public final class MistralFamily implements Family {
  @Override
  public String type() {
    return "mistral";
  }

  @Override
  public Map<String, Object> defaults() {
    return Map.of(
        "intermediate_size",
        14336,
        "num_key_value_heads",
        8,
        "max_position_embeddings",
        131072,
        "sliding_window",
        4096);
  }

  @Override
  public void describe(ConfigJson c, LlamaDescription model) {
    model.readWindows(layer -> true);
  }
}
