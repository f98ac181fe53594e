package org.estafette.format.model;

import java.util.List;
import java.util.stream.Stream;
import org.estafette.notice.Require;

/** Refuses the models that no engine can train, from their config.json alone. */
final class Trainability {
  private static final String INSTEAD = "; use a text-generation model, such as Qwen/Qwen3-0.6B";

  private Trainability() {}

  /**
   * @param builtIn whether the built-in engine has the family, which then needs no class
   * @throws IllegalArgumentException with the cause, and what to take instead
   */
  static void check(ConfigJson c, boolean builtIn) {
    // Messages repeat the name, which may come from a stranger's coordinator.
    if (!c.string("model_type", "").matches("[\\w.-]{1,80}")) {
      throw c.unsupported("model_type", "the name of a family in transformers, such as llama");
    }
    checkCausal(c, builtIn);
    if (!builtIn && TransformersType.of(c).isEmpty() && c.isSet("auto_map")) {
      throw new IllegalArgumentException(
          "model_type="
              + c.string("model_type", "")
              + " needs the code that auto_map names, and Estafette has no"
              + " trust_remote_code (expected a family that transformers has); take a"
              + " version of the model for transformers, whose name often ends in -hf, or"
              + " train it with your own script");
    }
    checkUnquantized(c);
    checkUnquantized(c.section("text_config"));
    c.expectAbsent("transformers_weights", "weights in model.safetensors, or its shards");
  }

  private static void checkCausal(ConfigJson c, boolean builtIn) {
    String type = c.string("model_type", "");
    Require.argument(
        !c.isSet("is_encoder_decoder"),
        "%s is an encoder-decoder (expected a causal language model)%s",
        type,
        INSTEAD);
    for (ConfigJson each : List.of(c, c.section("text_config"))) {
      String both = each.string("use_bidirectional_attention", "");
      if (!each.flag("is_causal", true) || both.equals("true") || both.equals("all")) {
        String key = each.flag("is_causal", true) ? "use_bidirectional_attention" : "is_causal";
        throw new IllegalArgumentException(
            key + "=" + each.string(key, "") + " (expected a causal language model)" + INSTEAD);
      }
    }
    List<String> classes = c.strings("architectures");
    String usual = TransformersType.of(c).map(TransformersType::architecture).orElse("");
    for (String name : classes) {
      boolean causal =
          Stream.of("ForCausalLM", "LMHeadModel").anyMatch(name::endsWith)
              || name.equals(usual)
              || (builtIn && name.endsWith("Model"))
              || (name.endsWith("ForConditionalGeneration") && c.has("text_config"))
              || c.section("auto_map").string("AutoModelForCausalLM", "").endsWith("." + name);
      Require.argument(
          causal,
          "architectures names %s, which does not predict the next token (expected a causal"
              + " language model, such as LlamaForCausalLM)%s",
          name,
          INSTEAD);
    }
    Require.argument(
        !classes.isEmpty() || builtIn || !usual.isEmpty() || c.isSet("auto_map"),
        "model_type=%s without architectures (expected a causal language model)%s",
        type,
        INSTEAD);
  }

  private static void checkUnquantized(ConfigJson c) {
    // The second key is that of MLX.
    for (String key : List.of("quantization_config", "quantization")) {
      if (c.section(key).keys().isEmpty() && !(key.endsWith("_config") && c.has(key))) {
        continue;
      }
      String method = c.section(key).string("quant_method", "");
      throw new IllegalArgumentException(
          "it has "
              + key
              + (method.isEmpty() ? "" : " for " + method)
              + " (expected weights in float32, float16 or bfloat16); "
              + (method.equals("mxfp4")
                  ? "take a copy in bfloat16, or save one in Python after loading the model with"
                      + " quantization_config=Mxfp4Config(dequantize=True)"
                  : "take the model that it was quantized from")
              + ", and let --base-format q8_0 or q4_0 make that smaller");
    }
  }
}
