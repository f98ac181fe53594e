package org.estafette.format.model;

import static org.estafette.format.model.LlamaDescription.FULL;
import static org.estafette.format.model.LlamaDescription.SLIDING;

import com.google.auto.service.AutoService;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import org.estafette.algorithm.model.llama.LlamaConfig;
import org.estafette.algorithm.model.llama.LlamaVariant.Norms;
import org.estafette.algorithm.model.llama.LlamaVariant.Scales;
import org.estafette.algorithm.model.llama.Rotation;
import org.estafette.format.model.GgufArchitecture.Trait;

/**
 * Gemma 3 (Gemma Team, 2025): zero-centered norms on both sides of each branch, a GELU gate, and
 * five blocks with a window and a rotation of their own for each one that sees the whole text.
 */
@AutoService(Family.class)
public final class Gemma3Family implements Family {
  @Override
  public String type() {
    return "gemma3_text";
  }

  @Override
  public Map<String, Object> defaults() {
    return Map.ofEntries(
        Map.entry("vocab_size", 262208),
        Map.entry("hidden_size", 2304),
        Map.entry("intermediate_size", 9216),
        Map.entry("num_hidden_layers", 26),
        Map.entry("num_attention_heads", 8),
        Map.entry("num_key_value_heads", 4),
        Map.entry("head_dim", 256),
        Map.entry("hidden_activation", "gelu_pytorch_tanh"),
        Map.entry("max_position_embeddings", 131072),
        Map.entry("rope_theta", 1_000_000),
        Map.entry("sliding_window", 4096),
        Map.entry("tie_word_embeddings", true));
  }

  @Override
  public void describe(ConfigJson c, LlamaDescription model) {
    c.expectAbsent("final_logit_softcapping", "capped logits are not supported");
    c.expectAbsent("attn_logit_softcapping", "capped attention scores are not supported");
    c.expect("use_bidirectional_attention", false);
    model.readAttentionBias();
    model.norms = Norms.BOTH;
    model.zeroCentered = true;
    model.normedHeads = true;
    model.activationKey = "hidden_activation";
    double scores = Math.sqrt(model.headWidth / c.positive("query_pre_attn_scalar", 256));
    model.scales = new Scales(Math.sqrt(model.width), scores, 1, 1);

    int pattern = c.positiveInt("sliding_window_pattern", 6);
    IntPredicate sliding = model.sliding(layer -> (layer + 1) % pattern != 0);
    model.readWindows(sliding);
    ConfigJson ropes = c.section("rope_parameters");
    // transformers may save keys beside the two sections, and reads none of them.
    boolean both = ropes.has(FULL) && ropes.has(SLIDING);
    if (!both && !List.of(FULL, SLIDING).containsAll(ropes.keys())) {
      throw c.unsupported("rope_parameters", "sections named " + FULL + " and " + SLIDING);
    }
    Rotation local =
        new RotationReader(c, ropes.section(SLIDING)).read("rope_local_base_freq", model.headWidth);
    Rotation global =
        new RotationReader(c, ropes.section(FULL).with(c.section("rope_scaling")))
            .read("rope_theta", model.headWidth);
    model.rotations = layer -> sliding.test(layer) ? local : global;
  }

  @Override
  public GgufArchitecture gguf(LlamaConfig config) {
    // llama.cpp has no key for the scale of scores, and knows the 27B model's by its 62 blocks.
    LlamaConfig.Attention a = config.attention();
    int assumed = config.layers() == 62 ? config.width() / a.heads() : a.headWidth();
    return new GgufArchitecture("gemma3", Trait.GELU, Trait.WINDOWS, Trait.ANY_HEAD_WIDTH)
        .withQueryFactor(
            config.variant().scales().scores() * Math.sqrt((double) assumed / a.headWidth()));
  }
}
