package org.estafette.format.model;

import com.google.auto.service.AutoService;
import java.util.Map;
import org.estafette.algorithm.model.llama.LlamaVariant.Norms;

/** OLMo 2 (Team OLMo, 2024): norms after the branches, and across all queries and all keys. */
@AutoService(Family.class)
public final class Olmo2Family implements Family {
  @Override
  public String type() {
    return "olmo2";
  }

  @Override
  public Map<String, Object> defaults() {
    return Map.of("vocab_size", 50304, "rms_norm_eps", 1e-5);
  }

  @Override
  public void describe(ConfigJson c, LlamaDescription model) {
    model.readAttentionBias();
    model.norms = Norms.AFTER;
    model.normedHeads = true;
    model.acrossHeads = true;
  }
}
