package org.estafette.format.model;

import com.google.auto.service.AutoService;
import java.util.Map;
import org.estafette.algorithm.model.llama.LlamaConfig;
import org.estafette.algorithm.model.llama.Rotary;
import org.estafette.algorithm.model.llama.Rotation;
import org.estafette.format.model.GgufArchitecture.Trait;

/**
 * Phi-3, Phi-3.5 and Phi-4 (Abdin et al., 2024): fused matrices, and heads that may be rotated in
 * part.
 */
@AutoService(Family.class)
public final class Phi3Family implements Family {
  @Override
  public String type() {
    return "phi3";
  }

  @Override
  public Map<String, Object> defaults() {
    return Map.ofEntries(
        Map.entry("vocab_size", 32064),
        Map.entry("hidden_size", 3072),
        Map.entry("intermediate_size", 8192),
        Map.entry("max_position_embeddings", 4096),
        Map.entry("original_max_position_embeddings", 4096),
        Map.entry("rms_norm_eps", 1e-5));
  }

  @Override
  public void describe(ConfigJson c, LlamaDescription model) {
    model.fused = true;
    model.readWindows(layer -> true);
    RotationReader rope = RotationReader.of(c);
    model.rotatedShare = rope.share();
    int width = (int) (model.headWidth * model.rotatedShare);
    if (width < 2 || width > model.headWidth || width % 2 != 0) {
      throw c.unsupported(
          "partial_rotary_factor", "a share of " + model.headWidth + " that is an even number");
    }
    double base = rope.base("rope_theta");
    // The first models of this family called LongRoPE "su" or "yarn".
    Rotation rotation =
        rope.type("default", "longrope", "su", "yarn").equals("default")
            ? new Rotary(base, new Rotary.None())
            : rope.longRope(base, width);
    model.rotations = layer -> rotation;
  }

  @Override
  public GgufArchitecture gguf(LlamaConfig config) {
    return new GgufArchitecture("phi3", Trait.FREQUENCY_DIVISORS);
  }
}
