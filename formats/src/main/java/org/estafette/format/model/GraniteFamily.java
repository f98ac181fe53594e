package org.estafette.format.model;

import com.google.auto.service.AutoService;
import java.util.Map;
import org.estafette.algorithm.model.llama.LlamaConfig;
import org.estafette.algorithm.model.llama.LlamaVariant.Scales;
import org.estafette.format.model.GgufArchitecture.Trait;

/** Granite 3 (IBM, 2024): a Llama with four constant factors. */
@AutoService(Family.class)
public final class GraniteFamily implements Family {
  @Override
  public String type() {
    return "granite";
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

  @Override
  public GgufArchitecture gguf(LlamaConfig config) {
    Scales scales = config.variant().scales();
    return new GgufArchitecture(
            "granite",
            Trait.ADJACENT_PAIRS,
            Trait.FREQUENCY_DIVISORS,
            Trait.BIASES,
            Trait.ANY_HEAD_WIDTH)
        .withKeys(
            Map.ofEntries(
                Map.entry("embedding_scale", scales.embedding()),
                Map.entry(
                    "attention.scale", scales.scores() / Math.sqrt(config.attention().headWidth())),
                Map.entry("residual_scale", scales.branches()),
                Map.entry("logit_scale", 1 / scales.logits())));
  }
}
