package org.estafette.format.tokenizer;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import org.estafette.notice.Require;

/** Converts GPT-2's legacy files to a {@code tokenizer.json}. */
final class Gpt2Files {
  static final String END = "<|endoftext|>";

  private static final ObjectMapper JSON = new ObjectMapper();

  private Gpt2Files() {}

  /**
   * @param files with {@code vocab.json} and {@code merges.txt}
   * @throws IllegalArgumentException if they are damaged, or belong to another model family, whose
   *     pre-tokenization the files do not describe
   */
  static byte[] json(Map<String, byte[]> files) {
    TokenizerSettings settings = new TokenizerSettings(files);
    String type = settings.text("tokenizer_class");
    Require.argument(
        type.matches("|GPT2Tokenizer(Fast)?"),
        "vocab.json and merges.txt are supported for GPT-2 only, but these belong to a %s; %s",
        type,
        HuggingFaceProvider.CONVERSION);
    try {
      JsonNode vocabulary = JSON.readTree(files.get("vocab.json"));
      ArrayNode merges = JSON.createArrayNode();
      new String(files.get("merges.txt"), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.startsWith("#version") && !line.isBlank())
          .forEach(merges::add);
      ObjectNode special = JSON.createObjectNode();
      if (vocabulary.has(END)) {
        special.set(END, vocabulary.get(END));
      }
      byte[] added = files.get("added_tokens.json");
      if (added != null) {
        special.setAll((ObjectNode) JSON.readTree(added));
      }
      ObjectNode json = tree(vocabulary, merges, special);
      String first = Objects.requireNonNullElse(settings.token("bos_token"), END);
      if (Boolean.TRUE.equals(settings.flag("add_bos_token")) && vocabulary.has(first)) {
        prepend(first, vocabulary.get(first).asInt(), json.putObject("post_processor"));
      }
      return JSON.writeValueAsBytes(json);
    } catch (IOException | ClassCastException e) {
      throw new IllegalArgumentException(
          "vocab.json, merges.txt or added_tokens.json is damaged: " + e.getMessage(), e);
    }
  }

  /**
   * A byte-level tokenizer that splits text as GPT-2 does.
   *
   * @param vocabulary IDs of all tokens
   * @param merges pairs with a space between them, in order
   * @param special IDs of the special tokens
   */
  static byte[] json(JsonNode vocabulary, ArrayNode merges, JsonNode special)
      throws JsonProcessingException {
    return JSON.writeValueAsBytes(tree(vocabulary, merges, special));
  }

  private static ObjectNode tree(JsonNode vocabulary, ArrayNode merges, JsonNode special) {
    ObjectNode json = JSON.createObjectNode().put("version", "1.0");
    json.putNull("truncation").putNull("padding");
    ArrayNode added = json.putArray("added_tokens");
    special
        .properties()
        .forEach(token ->
            added
                .addObject()
                .put("id", token.getValue().asInt())
                .put("content", token.getKey())
                .put("single_word", false)
                .put("lstrip", false)
                .put("rstrip", false)
                .put("normalized", false)
                .put("special", true));
    json.putNull("normalizer");
    bytes(json.putObject("pre_tokenizer"));
    bytes(json.putObject("post_processor")).put("trim_offsets", false);
    bytes(json.putObject("decoder"));
    ObjectNode model = json.putObject("model").put("type", "BPE").putNull("dropout");
    model.putNull("unk_token").putNull("continuing_subword_prefix").putNull("end_of_word_suffix");
    model.put("fuse_unk", false).put("byte_fallback", false);
    model.set("vocab", vocabulary);
    model.set("merges", merges);
    return json;
  }

  /** Makes a post-processor put a token before each text. */
  private static void prepend(String token, int id, ObjectNode processor) {
    ArrayNode single = processor.put("type", "TemplateProcessing").putArray("single");
    single.addObject().putObject("SpecialToken").put("id", token).put("type_id", 0);
    single.addObject().putObject("Sequence").put("id", "A").put("type_id", 0);
    ArrayNode pair = processor.putArray("pair").addAll(single).add(single.get(0));
    pair.addObject().putObject("Sequence").put("id", "B").put("type_id", 1);
    ObjectNode entry = processor.putObject("special_tokens").putObject(token).put("id", token);
    entry.putArray("ids").add(id);
    entry.putArray("tokens").add(token);
  }

  /** Makes a part of a tokenizer.json byte-level. */
  static ObjectNode bytes(ObjectNode part) {
    return part.put("type", "ByteLevel")
        .put("add_prefix_space", false)
        .put("trim_offsets", true)
        .put("use_regex", true);
  }
}
