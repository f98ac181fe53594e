package org.estafette.format.model;

import com.google.auto.service.AutoService;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import org.estafette.algorithm.model.llama.LlamaConfig;
import org.estafette.algorithm.model.llama.Rotation;
import org.estafette.format.model.GgufArchitecture.Trait;

/** SmolLM3 (Hugging Face, 2025): every fourth block does not rotate. */
@AutoService(Family.class)
public final class SmolLm3Family implements Family {
  @Override
  public String type() {
    return "smollm3";
  }

  @Override
  public Map<String, Object> defaults() {
    return Map.ofEntries(
        Map.entry("vocab_size", 128256),
        Map.entry("hidden_size", 2048),
        Map.entry("num_hidden_layers", 36),
        Map.entry("num_attention_heads", 16),
        Map.entry("num_key_value_heads", 4),
        Map.entry("max_position_embeddings", 32768),
        Map.entry("rope_theta", 2_000_000),
        Map.entry("tie_word_embeddings", true));
  }

  @Override
  public void describe(ConfigJson c, LlamaDescription model) {
    model.readAttentionBias();
    model.innerBias = c.flag("mlp_bias", false);
    IntPredicate rotates = rotates(c, model.layers);
    Rotation rotation = model.usualRotation();
    model.rotations = layer -> rotates.test(layer) ? rotation : Rotation.NONE;
    model.readWindows(layer -> c.flag("use_sliding_window", false) && !rotates.test(layer));
  }

  @Override
  public GgufArchitecture gguf(LlamaConfig config) {
    return config.rotations().contains(Rotation.NONE)
        ? new GgufArchitecture(
            "smollm3", Trait.ADJACENT_PAIRS, Trait.ANY_HEAD_WIDTH, Trait.FOURTH_UNROTATED)
        : new LlamaFamily().gguf(config);
  }

  /** Despite its name, no_rope_layers has a 1 for each block that rotates. */
  private static IntPredicate rotates(ConfigJson c, int layers) {
    String key = "no_rope_layers";
    if (!c.has(key)) {
      int interval = c.positiveInt("no_rope_layer_interval", 4);
      return layer -> (layer + 1) % interval != 0;
    }
    List<String> marks = c.strings(key);
    if (marks.size() < layers || !List.of("0", "1").containsAll(marks)) {
      throw c.unsupported(key, "0 or 1 for each of num_hidden_layers=" + layers);
    }
    return layer -> marks.get(layer).equals("1");
  }
}
