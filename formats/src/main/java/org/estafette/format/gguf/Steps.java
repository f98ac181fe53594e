package org.estafette.format.gguf;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import org.estafette.notice.Texts;

/** The steps of a part of a tokenizer.json, which has none, one or a sequence of them. */
final class Steps {
  private Steps() {}

  static List<JsonNode> normalizers(JsonNode pipeline) {
    return flat(pipeline.path("normalizer"), "normalizers");
  }

  static List<JsonNode> preTokenizers(JsonNode pipeline) {
    return flat(pipeline.path("pre_tokenizer"), "pretokenizers");
  }

  private static List<JsonNode> flat(JsonNode step, String parts) {
    if (!type(step).equals("Sequence")) {
      return step.isObject() ? List.of(step) : List.of();
    }
    return step.path(parts).valueStream().flatMap(part -> flat(part, parts).stream()).toList();
  }

  static String type(JsonNode step) {
    return step.path("type").asText();
  }

  /** The refusal of a step that llama.cpp cannot take. */
  static IllegalArgumentException unknown(String part, Object seen, String expected) {
    String text = seen.toString();
    return new IllegalArgumentException(
        Texts.format(
            "tokenizer.json has the %s %s, so llama.cpp would find other tokens (expected %s)",
            part, text.length() > 500 ? text.substring(0, 500) + "…" : text, expected));
  }
}
