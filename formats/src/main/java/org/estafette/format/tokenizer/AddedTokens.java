package org.estafette.format.tokenizer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.estafette.notice.Texts;

/**
 * The tokens that are matched in a text before it is split. Transformers gathers them from all of a
 * tokenizer's files.
 */
final class AddedTokens {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  private final Map<String, ObjectNode> tokens = new LinkedHashMap<>();

  private AddedTokens() {}

  /**
   * The {@code added_tokens} of a tokenizer.json.
   *
   * @param own those that the file has
   * @param file the file's content, for its vocabulary
   */
  static ArrayNode of(JsonNode own, byte[] file, TokenizerSettings settings, TokenizerClass type) {
    AddedTokens all = new AddedTokens();
    if (type == TokenizerClass.GENERIC) {
      own.forEach(token -> all.put(token, false));
    }
    Map<Integer, JsonNode> listed = new TreeMap<>();
    if (settings.listsAddedTokens()) {
      for (var e : settings.config().path(TokenizerSettings.ADDED).properties()) {
        listed.put(id(e.getKey()), e.getValue());
      }
    } else {
      for (var e : settings.json("added_tokens.json").properties()) {
        listed.put(e.getValue().asInt(), NODES.textNode(e.getKey()));
      }
      own.forEach(token -> listed.put(token.path("id").asInt(), token));
    }
    SpecialTokenNames names = SpecialTokenNames.of(settings, type);
    List<String> extra = names.extra().stream().map(SpecialTokenNames::text).toList();
    Map<String, String> named = names.texts();
    for (JsonNode token : listed.values()) {
      String text = SpecialTokenNames.text(token);
      all.put(token, named.containsValue(text) || (token.isTextual() && extra.contains(text)));
    }
    names.named().values().forEach(all::putIfNew);
    names.extra().forEach(all::putIfNew);
    return all.numbered(file);
  }

  private static int id(String key) {
    try {
      return Integer.parseInt(key);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(
          Texts.format(
              "%s is damaged: %s has the key %s (expected a token's number)",
              TokenizerSettings.CONFIG, TokenizerSettings.ADDED, key),
          e);
    }
  }

  private void putIfNew(JsonNode token) {
    if (!tokens.containsKey(SpecialTokenNames.text(token))) {
      put(token, true);
    }
  }

  private void put(JsonNode token, boolean named) {
    String text = SpecialTokenNames.text(token);
    boolean special = named || token.path("special").asBoolean();
    ObjectNode entry = NODES.objectNode().put("content", text).put("special", special);
    for (String flag : List.of("single_word", "lstrip", "rstrip")) {
      entry.put(flag, token.path(flag).asBoolean());
    }
    entry.put("normalized", token.path("normalized").asBoolean(!special));
    if (!text.isEmpty()) {
      tokens.put(text, entry);
    }
  }

  /** The library ignores the numbers in the files: tokens that are new follow the vocabulary. */
  private ArrayNode numbered(byte[] file) {
    Map<String, Integer> known = new HashMap<>();
    int[] next = {0};
    TokenizerJson.forEachToken(
        file,
        (token, id) -> {
          next[0]++;
          if (tokens.containsKey(token)) {
            known.put(token, id);
          }
        });
    ArrayNode all = NODES.arrayNode();
    tokens.forEach((text, entry) -> {
      int id = known.getOrDefault(text, next[0]);
      next[0] = Math.max(next[0], id + 1);
      all.add(entry.put("id", id));
    });
    return all;
  }
}
