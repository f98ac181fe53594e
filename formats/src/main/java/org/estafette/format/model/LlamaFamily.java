package org.estafette.format.model;

import com.google.auto.service.AutoService;
import java.util.Map;

/** Llama 1 to 3 (Touvron et al., 2023), and the many models in its form, such as SmolLM2. */
@AutoService(Family.class)
public final class LlamaFamily implements Family {
  @Override
  public String type() {
    return "llama";
  }

  @Override
  public Map<String, Object> defaults() {
    return Map.of();
  }

  @Override
  public void describe(ConfigJson c, LlamaDescription model) {
    model.readAttentionBias();
    model.innerBias = c.flag("mlp_bias", false);
  }
}
