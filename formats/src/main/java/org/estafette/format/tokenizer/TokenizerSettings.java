package org.estafette.format.tokenizer;

import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.estafette.notice.Require;
import org.jspecify.annotations.Nullable;

/** The tokenizer settings in a model's folder other than {@code tokenizer.json}. */
final class TokenizerSettings {
  static final String CONFIG = "tokenizer_config.json";
  static final String SPECIAL = "special_tokens_map.json";

  static final String ADDED = "added_tokens_decoder";

  /** Python writes Infinity into the config.json of some models. */
  private static final ObjectMapper JSON =
      JsonMapper.builder().enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS).build();

  private final Map<String, byte[]> files;
  private final JsonNode config;

  TokenizerSettings(Map<String, byte[]> files) {
    this.files = files;
    this.config = json(CONFIG);
  }

  JsonNode config() {
    return config;
  }

  /**
   * Whether the configuration lists the added tokens, in which case transformers ignores the older
   * files with special and added tokens.
   */
  boolean listsAddedTokens() {
    return config.has(ADDED);
  }

  /**
   * The text of a special token in the first file that names it.
   *
   * @param name such as "eos_token"
   * @return null if the folder names none
   */
  @Nullable String token(String name) {
    for (JsonNode file : new JsonNode[] {config, json(SPECIAL)}) {
      String text = SpecialTokenNames.text(file.path(name));
      if (!text.isEmpty()) {
        return text;
      }
    }
    return null;
  }

  /**
   * @throws IllegalArgumentException if this setting, which would change the tokens, is on
   */
  void refuse(String name) {
    Require.argument(
        !Boolean.TRUE.equals(flag(name)),
        "%s has %s = true, which is not supported (expected false); remove it to have special"
            + " tokens recognized wherever a text spells them",
        CONFIG,
        name);
  }

  /** A boolean setting; null if absent. */
  @Nullable Boolean flag(String name) {
    JsonNode value = config.path(name);
    return value.isBoolean() ? value.asBoolean() : null;
  }

  /** A string setting; empty if absent. */
  String text(String name) {
    return config.path(name).asText("");
  }

  /** The stop tokens from {@code generation_config.json}. */
  Set<Integer> stops() {
    JsonNode ends = json(TokenizerFolder.GENERATION).path("eos_token_id");
    Set<Integer> stops = new TreeSet<>();
    if (ends.isInt()) {
      stops.add(ends.asInt());
    }
    ends.forEach(end -> stops.add(end.asInt()));
    return stops;
  }

  /** The chat template; null if absent. */
  @Nullable String chatTemplate() {
    return ChatTemplates.in(files, config).get(ChatTemplates.DEFAULT);
  }

  /** The content of a file; missing if there is no such file. */
  JsonNode json(String name) {
    byte[] file = files.get(name);
    try {
      return file == null ? MissingNode.getInstance() : JSON.readTree(file);
    } catch (IOException e) {
      throw new IllegalArgumentException(name + " is damaged: " + e.getMessage(), e);
    }
  }
}
