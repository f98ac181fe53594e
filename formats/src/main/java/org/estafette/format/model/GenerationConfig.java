package org.estafette.format.model;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;

/** {@code generation_config.json}: the IDs of the BOS, EOS and padding tokens. */
public final class GenerationConfig {
  private static final String NAME = "generation_config.json";
  private static final ObjectMapper JSON = new ObjectMapper();

  private GenerationConfig() {}

  /**
   * Adds a generation_config.json to a tokenizer's files.
   *
   * @param files returned unchanged if empty or if they already include one
   * @param config the model's config.json, which has the IDs
   */
  public static Map<String, byte[]> complete(
      Map<String, byte[]> files, Map<String, Object> config) {
    if (files.isEmpty() || files.containsKey(NAME)) {
      return files;
    }
    Map<String, byte[]> all = new TreeMap<>(files);
    ObjectNode content = JSON.createObjectNode();
    for (String key : new String[] {"bos_token_id", "eos_token_id", "pad_token_id"}) {
      Object id = config.get(key);
      if (id == null && config.get("text_config") instanceof Map<?, ?> text) {
        id = text.get(key);
      }
      if (id != null) {
        content.set(key, JSON.valueToTree(id));
      }
    }
    all.put(NAME, content.toPrettyString().getBytes(StandardCharsets.UTF_8));
    return all;
  }
}
