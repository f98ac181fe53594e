package org.estafette.format.gguf;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.estafette.algorithm.tokenizer.Tokenizer;

/** The settings for sampling in a model's generation_config.json. */
final class Sampling {
  private record Setting(String transformers, String gguf, String ollama) {}

  private static final Setting TEMPERATURE = new Setting("temperature", "temp", "temperature");
  private static final Setting TOP_K = new Setting("top_k", "top_k", "top_k");
  private static final Setting PENALTY =
      new Setting("repetition_penalty", "penalty_repeat", "repeat_penalty");
  private static final List<Setting> SETTINGS =
      List.of(
          TEMPERATURE,
          TOP_K,
          new Setting("top_p", "top_p", "top_p"),
          new Setting("min_p", "min_p", "min_p"),
          PENALTY);

  private final Map<Setting, BigDecimal> values = new LinkedHashMap<>();

  Sampling(Tokenizer tokenizer) throws IOException {
    byte[] file = tokenizer.files().getOrDefault("generation_config.json", new byte[0]);
    JsonNode config = new ObjectMapper().readTree(file);
    for (Setting setting : SETTINGS) {
      JsonNode value = config.path(setting.transformers());
      if (value.isNumber()) {
        values.put(
            setting, setting == TOP_K ? BigDecimal.valueOf(value.asInt()) : value.decimalValue());
      }
    }
    if (!config.path("do_sample").asBoolean(true)) {
      values.put(TEMPERATURE, BigDecimal.ZERO);
    }
  }

  void describe(Map<String, Object> metadata) {
    values.forEach((setting, value) ->
        metadata.put(
            "general.sampling." + setting.gguf(),
            setting == TOP_K ? (Object) value.intValue() : (Object) value.doubleValue()));
  }

  Map<String, String> forOllama() {
    Map<String, String> all = new LinkedHashMap<>();
    values.forEach((setting, value) -> all.put(setting.ollama(), value.toPlainString()));
    // Ollama's own default penalizes repetitions, which JSON and copied names consist of.
    all.putIfAbsent(PENALTY.ollama(), "1");
    return all;
  }
}
