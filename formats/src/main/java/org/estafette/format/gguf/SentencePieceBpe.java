package org.estafette.format.gguf;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Consumer;
import org.estafette.format.gguf.Vocabulary.Kind;
import org.estafette.notice.Require;
import org.estafette.notice.Texts;

/**
 * Describes a BPE in the manner of SentencePiece to llama.cpp: ▁ stands for a space, and characters
 * without a token fall back to bytes. In place of merges, llama.cpp wants a score for each token.
 */
final class SentencePieceBpe {
  private static final String SPACE = "\u2581";

  /** Which pieces of a text get a space in front. */
  private enum Prefix {
    NONE,
    /** The text, and what follows each added token. This is what llama.cpp does. */
    EVERY,
    /** The same, unless they begin with a space. */
    MISSING,
    /** Only the text, unless it begins with a space. */
    FIRST
  }

  private SentencePieceBpe() {}

  /**
   * @param afterAdded whether the model's prompts begin with an added token, and so never with text
   * @throws IllegalArgumentException if llama.cpp would find other tokens in ordinary text
   */
  static void describe(
      JsonNode pipeline,
      Vocabulary vocabulary,
      boolean afterAdded,
      Map<String, Object> metadata,
      Consumer<String> cautions) {
    Prefix own = prefix(pipeline, vocabulary);
    Prefix prefix = own == Prefix.FIRST && afterAdded ? Prefix.NONE : own;
    if (prefix == Prefix.MISSING || prefix == Prefix.FIRST) {
      cautions.accept(
          "llama.cpp puts a space before every text and after every special token; this tokenizer"
              + (prefix == Prefix.FIRST ? " only before a text that" : " only where the text")
              + " has none");
    }
    markBytes(pipeline, vocabulary);
    JsonNode unknown = pipeline.at("/model/unk_token");
    if (unknown.isTextual()) {
      vocabulary.id(unknown.asText()).ifPresent(id -> mark(vocabulary, id, Kind.UNKNOWN));
    }
    float[] scores = scores(vocabulary);
    for (int id = 0; id < vocabulary.size(); id++) {
      // Gemma's runs of spaces are added tokens, which llama.cpp would print with their ▁.
      if (vocabulary.kind(id) == Kind.USER_DEFINED && vocabulary.text(id).startsWith(SPACE)) {
        mark(vocabulary, id, Kind.NORMAL);
      }
    }
    metadata.put("tokenizer.ggml.model", "llama");
    metadata.put("tokenizer.ggml.scores", scores);
    metadata.put("tokenizer.ggml.add_space_prefix", prefix != Prefix.NONE);
  }

  private static Prefix prefix(JsonNode pipeline, Vocabulary vocabulary) {
    Prefix prefix = Prefix.NONE;
    boolean replaced = false;
    for (JsonNode step : Steps.normalizers(pipeline)) {
      if (Steps.type(step).equals("Prepend") && step.path("prepend").asText().equals(SPACE)) {
        prefix = Prefix.EVERY;
      } else if (isAtSpaces(step, "Replace") && step.path("content").asText().equals(SPACE)) {
        replaced = true;
      } else {
        throw Steps.unknown("normalizer", step, "one that only writes spaces as " + SPACE);
      }
    }
    for (JsonNode step : Steps.preTokenizers(pipeline)) {
      if (isMetaspace(step, vocabulary)) {
        replaced = true;
        prefix = prefix == Prefix.NONE ? prefixOf(step) : prefix;
      } else if (!(replaced && isAtSpaces(step, "Split"))) { // Gemma's split finds no space.
        throw Steps.unknown(
            "pre_tokenizer", step, "ByteLevel, or Metaspace that cuts no token in two");
      }
    }
    if (!replaced) {
      throw Steps.unknown("pre_tokenizer", "null", "ByteLevel or Metaspace");
    }
    return prefix;
  }

  private static boolean isAtSpaces(JsonNode step, String type) {
    return Steps.type(step).equals(type) && step.at("/pattern/String").asText().equals(" ");
  }

  /** llama.cpp does not split at spaces, which matters only if a token spans one. */
  private static boolean isMetaspace(JsonNode step, Vocabulary vocabulary) {
    return Steps.type(step).equals("Metaspace")
        && step.path("replacement").asText().equals(SPACE)
        && (!step.path("split").asBoolean(true)
            || vocabulary.merges().stream().noneMatch(merge -> merge.right().startsWith(SPACE)));
  }

  private static Prefix prefixOf(JsonNode metaspace) {
    String former = metaspace.path("add_prefix_space").asBoolean(true) ? "always" : "never";
    return switch (metaspace.path("prepend_scheme").asText(former)) {
      case "always" -> Prefix.MISSING;
      case "first" -> Prefix.FIRST;
      default -> Prefix.NONE;
    };
  }

  /** llama.cpp has no use for an unknown token: it aborts at a byte that it cannot write. */
  private static void markBytes(JsonNode pipeline, Vocabulary vocabulary) {
    if (!pipeline.at("/model/byte_fallback").asBoolean()) {
      throw Steps.unknown("setting", "byte_fallback=false", "true, or a byte-level BPE");
    }
    vocabulary.id("\0").ifPresent(vocabulary::disuse);
    for (int b = 0; b < 256; b++) {
      String name = Texts.format("<0x%02X>", b);
      OptionalInt id = vocabulary.id(name);
      Require.argument(
          id.isPresent() || (b > 0 && b <= 127 && vocabulary.id(Character.toString(b)).isPresent()),
          "tokenizer.json lacks the token %s, so llama.cpp would fail on some texts (expected one"
              + " for each byte)",
          name);
      id.ifPresent(token -> mark(vocabulary, token, Kind.BYTE));
    }
  }

  private static void mark(Vocabulary vocabulary, int id, Kind kind) {
    vocabulary.set(id, vocabulary.text(id), kind);
  }

  /** The earlier the first merge that makes a token, the higher its score. */
  private static float[] scores(Vocabulary vocabulary) {
    List<Vocabulary.Merge> merges = vocabulary.merges();
    float[] scores = new float[vocabulary.size()];
    Arrays.fill(scores, -merges.size());
    for (int rank = merges.size() - 1; rank >= 0; rank--) {
      OptionalInt made = vocabulary.id(merges.get(rank).left() + merges.get(rank).right());
      if (made.isPresent()) {
        scores[made.getAsInt()] = -rank;
      }
    }
    return scores;
  }
}
