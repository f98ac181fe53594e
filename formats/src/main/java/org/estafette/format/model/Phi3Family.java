package org.estafette.format.model;

import com.google.auto.service.AutoService;
import java.util.Map;
import org.estafette.algorithm.model.llama.Rotary;
import org.estafette.algorithm.model.llama.Rotation;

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
    return Map.of(
        "vocab_size",
        32064,
        "hidden_size",
        3072,
        "intermediate_size",
        8192,
        "max_position_embeddings",
        4096,
        "original_max_position_embeddings",
        4096,
        "rms_norm_eps",
        1e-5);
  }

  @Override
  public void describe(ConfigJson c, LlamaDescription model) {
    model.fused = true;
    model.readWindows(layer -> true);
    RotationReader rope = RotationReader.of(c);
    model.rotatedShare = rope.share();
    double base = rope.base("rope_theta");
    // The first models of this family called LongRoPE "su" or "yarn".
    Rotation rotation =
        rope.type("default", "longrope", "su", "yarn").equals("default")
            ? new Rotary(base, new Rotary.None())
            : rope.longRope(base, (int) (model.headWidth * model.rotatedShare));
    model.rotations = layer -> rotation;
  }
}
