package org.estafette.format.model;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.estafette.algorithm.model.llama.LlamaConfig;
import org.estafette.algorithm.model.llama.Rotary;

/**
 * Reads the config.json of a model of the Llama family. Missing values are those of the family
 * member's configuration class in transformers.
 */
final class LlamaReader {
  private static final String SLIDING = "sliding_attention";

  private static final String FULL = "full_attention";

  private static final Map<String, Defaults> DEFAULTS =
      Map.of(
          "llama", new Defaults(32000, 11008, 0, 0, 2048),
          "mistral", new Defaults(32000, 14336, 8, 0, 131072),
          "qwen2", new Defaults(151936, 22016, 32, 0, 32768),
          "qwen3", new Defaults(151936, 22016, 32, 128, 32768));

  /**
   * Defaults of one model type.
   *
   * @param keyHeads 0 for as many as there are heads
   * @param headWidth 0 for the width divided by the heads
   */
  private record Defaults(int vocabulary, int inner, int keyHeads, int headWidth, int positions) {}

  private final ConfigJson c;
  private final String type;
  private final Defaults defaults;

  private LlamaReader(ConfigJson config, String type, Defaults defaults) {
    this.c = config;
    this.type = type;
    this.defaults = defaults;
  }

  /**
   * @throws IllegalArgumentException if the model is not of this family
   */
  static LlamaReader of(ConfigJson config) {
    String type = config.string("model_type", "");
    Defaults defaults = DEFAULTS.get(type);
    if (defaults == null) {
      throw config.unsupported(
          "model_type", "gpt2, " + String.join(", ", DEFAULTS.keySet().stream().sorted().toList()));
    }
    return new LlamaReader(config, type, defaults);
  }

  int positions() {
    return c.positiveInt("max_position_embeddings", defaults.positions);
  }

  LlamaConfig read() {
    c.oneOf("hidden_act", "silu", "swish");
    int width = c.positiveInt("hidden_size", 4096);
    int heads = c.positiveInt("num_attention_heads", 32);
    boolean perHead = defaults.keyHeads == 0 || c.isNull("num_key_value_heads");
    int keyHeads = c.positiveInt("num_key_value_heads", perHead ? heads : defaults.keyHeads);
    int headWidth =
        c.positiveInt(
            "head_dim", defaults.headWidth == 0 ? Math.max(1, width / heads) : defaults.headWidth);
    // Qwen2 always has Q, K and V biases; the others only if attention_bias is set.
    boolean biases = !type.equals("mistral") && c.flag("attention_bias", false);
    return new LlamaConfig(
        c.positiveInt("vocab_size", defaults.vocabulary),
        width,
        c.positiveInt("intermediate_size", defaults.inner),
        new LlamaConfig.Attention(
            heads,
            keyHeads,
            headWidth,
            type.equals("qwen2") || biases,
            !type.equals("qwen2") && biases,
            type.equals("qwen3")),
        windows(c.positiveInt("num_hidden_layers", 32)),
        rotary(),
        c.number("rms_norm_eps", 1e-6),
        type.equals("llama") && c.flag("mlp_bias", false),
        c.flag("tie_word_embeddings", false));
  }

  /** The attention window of each block, in tokens. */
  private List<Integer> windows(int layers) {
    int window = window();
    List<String> types = c.strings("layer_types");
    if (!List.of(FULL, SLIDING).containsAll(types)) {
      throw c.unsupported("layer_types", FULL + " or " + SLIDING + " for each layer");
    }
    if (window == LlamaConfig.ALL) {
      return Collections.nCopies(layers, window);
    }
    if (!types.isEmpty() && types.size() != layers) {
      throw c.unsupported("layer_types", "one for each of num_hidden_layers=" + layers);
    }
    int first = type.equals("mistral") ? 0 : (int) c.number("max_window_layers", 28);
    List<Integer> windows = new ArrayList<>();
    for (int l = 0; l < layers; l++) {
      boolean sliding = types.isEmpty() ? l >= first : types.get(l).equals(SLIDING);
      windows.add(sliding ? window : LlamaConfig.ALL);
    }
    return windows;
  }

  private int window() {
    if (type.equals("llama")) {
      return LlamaConfig.ALL;
    }
    if (type.equals("mistral")) {
      // A missing key means 4096; null means no window.
      return c.isNull("sliding_window") ? LlamaConfig.ALL : c.positiveInt("sliding_window", 4096);
    }
    return c.flag("use_sliding_window", false) && !c.isNull("sliding_window")
        ? c.positiveInt("sliding_window", 4096)
        : LlamaConfig.ALL;
  }

  /**
   * Newer releases of transformers put all RoPE settings in {@code rope_parameters}, but a {@code
   * rope_scaling} replaces that whole section.
   */
  private Rotary rotary() {
    String section = c.isSet("rope_scaling") ? "rope_scaling" : "rope_parameters";
    ConfigJson scaling = c.section(section);
    if (scaling.has(FULL) || scaling.has(SLIDING)) {
      throw c.unsupported(section, "the same settings for all types of layers");
    }
    c.expect("partial_rotary_factor", 1);
    scaling.expect("partial_rotary_factor", 1);
    double base = scaling.number("rope_theta", c.number("rope_theta", 10_000));
    String original = "original_max_position_embeddings";
    String key = scaling.has("rope_type") ? "rope_type" : "type";
    return new Rotary(
        base,
        switch (scaling.oneOf(key, "default", "linear", "llama3")) {
          case "linear" -> new Rotary.Linear(scaling.number("factor"));
          case "llama3" ->
              new Rotary.Llama3(
                  scaling.number("factor"),
                  scaling.number("low_freq_factor"),
                  scaling.number("high_freq_factor"),
                  c.number(original, scaling.number(original, positions())));
          default -> new Rotary.None();
        });
  }
}
