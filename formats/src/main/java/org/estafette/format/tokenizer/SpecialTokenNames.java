package org.estafette.format.tokenizer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The special tokens that a folder's settings name, as transformers reads them. Each is a string,
 * or an object with its {@code content} and how it is matched.
 *
 * @param named by their role, such as "eos_token"
 * @param extra those without a role
 */
record SpecialTokenNames(Map<String, JsonNode> named, List<JsonNode> extra) {
  /** In the order in which transformers numbers the ones that are new to the vocabulary. */
  private static final List<String> ROLES =
      List.of(
          "bos_token",
          "eos_token",
          "unk_token",
          "sep_token",
          "pad_token",
          "cls_token",
          "mask_token");

  static SpecialTokenNames of(TokenizerSettings settings, TokenizerClass type) {
    Map<String, JsonNode> given = new LinkedHashMap<>();
    ROLES.forEach(
        role -> given.put(role, TextNode.valueOf(type.defaultTokens().getOrDefault(role, ""))));
    List<JsonNode> extra = new ArrayList<>();
    List<JsonNode> files =
        settings.listsAddedTokens()
            ? List.of(settings.config())
            : List.of(settings.config(), settings.json(TokenizerSettings.SPECIAL));
    for (JsonNode file : files) {
      for (Map.Entry<String, JsonNode> e : file.properties()) {
        if (e.getKey().endsWith("_token")) {
          given.put(e.getKey(), e.getValue());
        }
      }
      JsonNode more = file.path("extra_special_tokens");
      more.properties().forEach(e -> given.put(e.getKey(), e.getValue()));
      if (more.isArray()) {
        more.forEach(extra::add);
      }
      if (extra.isEmpty()) {
        file.path("additional_special_tokens").forEach(extra::add);
      }
    }
    given.values().removeIf(token -> text(token).isEmpty());
    extra.removeIf(token -> text(token).isEmpty());
    return new SpecialTokenNames(given, extra);
  }

  Map<String, String> texts() {
    Map<String, String> texts = new LinkedHashMap<>();
    named.forEach((role, token) -> texts.put(role, text(token)));
    return texts;
  }

  /** Empty for what is not a token, such as the value of {@code add_bos_token}. */
  static String text(JsonNode token) {
    return token.isTextual() ? token.asText() : token.path("content").asText("");
  }
}
