package org.estafette.format.model;

import com.google.auto.service.AutoService;
import java.util.Map;
import org.estafette.algorithm.model.llama.LlamaVariant.Scales;

/** Granite 3 (IBM, 2024): a Llama with four constant factors. */
@AutoService(Family.class)
public final class GraniteFamily implements Family {
  @Override
  public String type() {
    return "granite";
  }

  @Override
  public Map<String, Object> defaults() {
    return Map.of();
  }

  @Override
  public void describe(ConfigJson c, LlamaDescription model) {
    model.readAttentionBias();
    model.innerBias = c.flag("mlp_bias", false);
    model.scales =
        new Scales(
            c.positive("embedding_multiplier", 1),
            c.positive("attention_multiplier", 1) * Math.sqrt(model.headWidth),
            c.positive("residual_multiplier", 1),
            1 / c.positive("logits_scaling", 1));
  }
}
