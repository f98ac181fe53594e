package org.estafette.format.gguf;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.estafette.notice.Require;

/** The tokens of a BPE tokenizer as llama.cpp lists them: one for each row of the token table. */
final class Vocabulary {
  enum Kind {
    NORMAL(1),
    UNKNOWN(2),
    /** Matched before the text is split, and not printed. */
    CONTROL(3),
    /** Matched before the text is split, and printed as it is. */
    USER_DEFINED(4),
    UNUSED(5),
    BYTE(6);

    private final int code;

    Kind(int code) {
      this.code = code;
    }
  }

  record Merge(String left, String right) {}

  private final String[] texts;
  private final Kind[] kinds;
  private final Map<String, Integer> ids = new HashMap<>();
  private final List<Merge> merges = new ArrayList<>();

  /**
   * @param pipeline a tokenizer.json
   * @param rows of the model's token table
   * @throws IllegalArgumentException if a token of the BPE has no row
   */
  Vocabulary(JsonNode pipeline, int rows) {
    texts = new String[rows];
    kinds = new Kind[rows];
    for (Map.Entry<String, JsonNode> token : pipeline.at("/model/vocab").properties()) {
      add(token.getValue().asInt(), token.getKey(), Kind.NORMAL);
    }
    for (JsonNode token : pipeline.path("added_tokens")) {
      int id = token.path("id").asInt();
      boolean special = token.path("special").asBoolean();
      // An added token may have no row, such as that for images in Gemma 3's text models.
      if (id < rows) {
        add(id, token.path("content").asText(), special ? Kind.CONTROL : Kind.USER_DEFINED);
      }
    }
    for (int id = 0; id < rows; id++) {
      if (texts[id] == null) {
        disuse(id);
      }
    }
    for (JsonNode merge : pipeline.at("/model/merges")) {
      String[] pair =
          merge.isArray()
              ? new String[] {merge.path(0).asText(), merge.path(1).asText()}
              : merge.asText().split(" ", 2);
      merges.add(new Merge(pair[0], pair[1]));
    }
  }

  private void add(int id, String text, Kind kind) {
    Require.argument(
        id < texts.length,
        "the tokenizer has a token number %d (expected fewer than the model's vocab_size of"
            + " %d)",
        id,
        texts.length);
    set(id, text, kind);
  }

  /** Respells a token. It can still be found by its former text. */
  void set(int id, String text, Kind kind) {
    texts[id] = text;
    kinds[id] = kind;
    ids.put(text, id);
  }

  /** Gives a row a name that no token has, since llama.cpp aborts if two are the same. */
  void disuse(int id) {
    String name = "[PAD" + id + "]";
    while (ids.containsKey(name)) {
      name += "_";
    }
    set(id, name, Kind.UNUSED);
  }

  int size() {
    return texts.length;
  }

  String text(int id) {
    return texts[id];
  }

  Kind kind(int id) {
    return kinds[id];
  }

  OptionalInt id(String text) {
    Integer id = ids.get(text);
    return id == null ? OptionalInt.empty() : OptionalInt.of(id);
  }

  /** In the order of their precedence. */
  List<Merge> merges() {
    return merges;
  }

  void describeMerges(Map<String, Object> metadata) {
    metadata.put(
        "tokenizer.ggml.merges",
        merges.stream().map(m -> m.left() + " " + m.right()).toArray(String[]::new));
  }

  /**
   * @throws IllegalArgumentException if llama.cpp, which reads C strings, would cut a token short
   */
  void describe(Map<String, Object> metadata) {
    int[] types = new int[texts.length];
    for (int id = 0; id < texts.length; id++) {
      if (texts[id].indexOf(0) >= 0) {
        throw new IllegalArgumentException(
            "token " + id + " contains a zero byte, at which llama.cpp would cut it short");
      }
      types[id] = kinds[id].code;
    }
    metadata.put("tokenizer.ggml.tokens", texts);
    metadata.put("tokenizer.ggml.token_type", types);
  }
}
