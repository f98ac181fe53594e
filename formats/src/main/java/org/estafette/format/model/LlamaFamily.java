package org.estafette.format.model;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.model.llama.LlamaConfig;
import org.estafette.format.model.GgufArchitecture.Trait;

/** Llama 1 to 3 (Touvron et al., 2023), and the many models in its form, such as SmolLM2. */
@AutoService(Family.class)
public final class LlamaFamily implements Family {
  @Override
  public String type() {
    return "llama";
  }

  @Override
  public void describe(ConfigJson c, LlamaDescription model) {
    model.readAttentionBias();
    model.innerBias = c.flag("mlp_bias", false);
  }

  @Override
  public GgufArchitecture gguf(LlamaConfig config) {
    return new GgufArchitecture(
        "llama",
        Trait.ADJACENT_PAIRS,
        Trait.FREQUENCY_DIVISORS,
        Trait.BIASES,
        Trait.ANY_HEAD_WIDTH);
  }
}
