package org.estafette.format.gguf;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.estafette.algorithm.tokenizer.ByteLevel;

/**
 * Describes a byte-level BPE to llama.cpp. A file cannot hold the rule that splits a text into
 * words, only the name of one that llama.cpp has built in.
 */
final class ByteLevelBpe {
  private static final String GPT2 =
      "'s|'t|'re|'ve|'m|'ll|'d| ?\\p{L}+| ?\\p{N}+| ?[^\\s\\p{L}\\p{N}]+|\\s+(?!\\S)|\\s+";
  private static final String DIGIT = "\\p{N}";

  // The parts of the later rules.
  private static final String CONTRACTION = "(?i:'s|'t|'re|'ve|'m|'ll|'d)";
  private static final String LEAD = "[^\\r\\n\\p{L}\\p{N}]?";
  private static final String WORD = LEAD + "\\p{L}+";
  private static final String MARKED_WORD = LEAD + "[\\p{L}\\p{M}]+";
  private static final String UPPER = "[\\p{Lu}\\p{Lt}\\p{Lm}\\p{Lo}\\p{M}]";
  private static final String LOWER = "[\\p{Ll}\\p{Lm}\\p{Lo}\\p{M}]";
  private static final String LOWER_WORD = LEAD + UPPER + "*" + LOWER + "+";
  private static final String UPPER_WORD = LEAD + UPPER + "+" + LOWER + "*";
  private static final String DIGITS = "\\p{N}{1,3}";
  private static final String SIGNS = " ?[^\\s\\p{L}\\p{N}]+[\\r\\n]*";
  private static final String UNMARKED_SIGNS = " ?[^\\s\\p{L}\\p{M}\\p{N}]+[\\r\\n]*";
  private static final String SIGNS_AND_SLASHES = " ?[^\\s\\p{L}\\p{N}]+[\\r\\n/]*";
  private static final String SPACES = "\\s*[\\r\\n]+|\\s+(?!\\S)|\\s+";

  private static final List<Rule> RULES =
      List.of(
          new Rule("gpt-2", false, List.of(GPT2)),
          new Rule("smollm", false, List.of(DIGIT, GPT2)),
          new Rule("llama-bpe", true, either(CONTRACTION, WORD, DIGITS, SIGNS, SPACES)),
          new Rule("dbrx", false, either(CONTRACTION, WORD, DIGITS, SIGNS, SPACES)),
          new Rule("qwen2", false, either(CONTRACTION, WORD, DIGIT, SIGNS, SPACES)),
          new Rule(
              "qwen35", false, either(CONTRACTION, MARKED_WORD, DIGIT, UNMARKED_SIGNS, SPACES)),
          new Rule(
              "tekken", true, either(LOWER_WORD, UPPER_WORD, DIGIT, SIGNS_AND_SLASHES, SPACES)),
          new Rule(
              "gpt-4o",
              false,
              either(
                  LOWER_WORD + CONTRACTION + "?",
                  UPPER_WORD + CONTRACTION + "?",
                  DIGITS,
                  SIGNS_AND_SLASHES,
                  SPACES)));

  /**
   * @param name in llama.cpp
   * @param ignoresMerges whether a word that is a token is taken whole
   * @param patterns each splits the pieces that the one before it left
   */
  private record Rule(String name, boolean ignoresMerges, List<String> patterns) {}

  private ByteLevelBpe() {}

  private static List<String> either(String... alternatives) {
    return List.of(String.join("|", alternatives));
  }

  static boolean is(JsonNode pipeline) {
    return Steps.preTokenizers(pipeline).stream().map(Steps::type).anyMatch("ByteLevel"::equals);
  }

  /**
   * @throws IllegalArgumentException if llama.cpp would find other tokens in ordinary text
   */
  static void describe(
      JsonNode pipeline,
      Vocabulary vocabulary,
      Map<String, Object> metadata,
      Consumer<String> cautions) {
    for (JsonNode step : Steps.normalizers(pipeline)) {
      if (!Steps.type(step).equals("NFC")) {
        throw Steps.unknown("normalizer", step, "none, or NFC");
      }
      cautions.accept(
          "llama.cpp does not normalize text to NFC, so a letter with a separate accent gets other"
              + " tokens there");
    }
    // Our byte tokenizer spells its EOS token as the zero byte itself.
    String zero = String.valueOf(ByteLevel.letter(0));
    if (vocabulary.id(zero).isEmpty()) {
      vocabulary.id("\0").ifPresent(id -> vocabulary.set(id, zero, Vocabulary.Kind.NORMAL));
    }
    metadata.put("tokenizer.ggml.model", "gpt2");
    metadata.put("tokenizer.ggml.pre", rule(pipeline, vocabulary).name());
    vocabulary.describeMerges(metadata);
  }

  private static Rule rule(JsonNode pipeline, Vocabulary vocabulary) {
    List<String> patterns = patterns(pipeline);
    boolean ignoresMerges = pipeline.at("/model/ignore_merges").asBoolean();
    if (vocabulary.merges().isEmpty() && !ignoresMerges) {
      return RULES.getFirst(); // Each byte is a token, wherever the words end.
    }
    return RULES.stream()
        .filter(rule -> rule.patterns().equals(patterns) && rule.ignoresMerges() == ignoresMerges)
        .findFirst()
        .orElseThrow(ByteLevelBpe::unknownRule);
  }

  private static NeedsConverterException unknownRule() {
    return new NeedsConverterException(
        "its tokenizer splits words by a rule that is not among "
            + RULES.stream().map(Rule::name).toList());
  }

  private static List<String> patterns(JsonNode pipeline) {
    List<String> patterns = new ArrayList<>();
    for (JsonNode step : Steps.preTokenizers(pipeline)) {
      String type = Steps.type(step);
      if (type.equals("ByteLevel") && !step.path("add_prefix_space").asBoolean()) {
        if (step.path("use_regex").asBoolean(true)) {
          patterns.add(GPT2);
        }
      } else if (type.equals("Digits") && step.path("individual_digits").asBoolean()) {
        patterns.add(DIGIT);
      } else if (type.equals("Split") && keepsMatches(step)) {
        // Some files have the line ends themselves in place of their escapes.
        patterns.add(step.at("/pattern/Regex").asText().replace("\r", "\\r").replace("\n", "\\n"));
      } else if (type.equals("ByteLevel")) {
        throw Steps.unknown("pre_tokenizer", step, "no space before the text");
      } else {
        throw unknownRule();
      }
    }
    return patterns;
  }

  /** Removing all but the matches is the same as isolating them, if they cover the text. */
  private static boolean keepsMatches(JsonNode split) {
    String behavior = split.path("behavior").asText();
    return behavior.equals("Isolated")
        || (behavior.equals("Removed")
            && split.path("invert").asBoolean()
            && split.at("/pattern/Regex").asText().endsWith("|\\s+"));
  }
}
