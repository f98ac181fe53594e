package org.estafette.format.tokenizer;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;

/**
 * The {@code tokenizer.json} that transformers runs: the file, changed by the folder's settings.
 */
final class TokenizerPipeline {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** SentencePiece's sign for a space. */
  private static final String SPACE = "\u2581";

  private static final String QWEN2_WORDS =
      "(?i:'s|'t|'re|'ve|'m|'ll|'d)|[^\\r\\n\\p{L}\\p{N}]?\\p{L}+|\\p{N}|"
          + " ?[^\\s\\p{L}\\p{N}]+[\\r\\n]*|\\s*[\\r\\n]+|\\s+(?!\\S)|\\s+";

  /** Combining marks, such as the vowels of Hindi, belong to their word. */
  private static final String QWEN3_5_WORDS =
      "(?i:'s|'t|'re|'ve|'m|'ll|'d)|[^\\r\\n\\p{L}\\p{N}]?[\\p{L}\\p{M}]+|\\p{N}|"
          + " ?[^\\s\\p{L}\\p{M}\\p{N}]+[\\r\\n]*|\\s*[\\r\\n]+|\\s+(?!\\S)|\\s+";

  private TokenizerPipeline() {}

  /**
   * @param files with a {@code tokenizer.json}
   * @throws IllegalArgumentException if they are damaged, or ask for something unsupported
   */
  static byte[] of(Map<String, byte[]> files) {
    byte[] file = Objects.requireNonNull(files.get(TokenizerJson.NAME));
    TokenizerSettings settings = new TokenizerSettings(files);
    settings.refuse("split_special_tokens");
    TokenizerClass type = TokenizerClass.of(files);
    Boolean prefix = settings.flag("add_prefix_space");
    try (JsonParser parser = JSON.createParser(file)) {
      parser.nextToken();
      ObjectNode json = outline(parser, file, false);
      json.set("added_tokens", AddedTokens.of(json.path("added_tokens"), file, settings, type));
      switch (type) {
        case GENERIC -> {}
        case LLAMA ->
            llama(
                json, !Boolean.FALSE.equals(prefix), Boolean.TRUE.equals(settings.flag("legacy")));
        case GPT2 -> gpt2(json, Boolean.TRUE.equals(prefix));
        case QWEN2 -> qwen(json, QWEN2_WORDS, Boolean.TRUE.equals(prefix));
        case QWEN3_5 -> qwen(json, QWEN3_5_WORDS, Boolean.TRUE.equals(prefix));
      }
      return JSON.writeValueAsString(json).getBytes(StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw TokenizerJson.damaged(e);
    }
  }

  /** Reads an object. Vocabulary and merges stay text: as nodes they take ten times the memory. */
  private static ObjectNode outline(JsonParser parser, byte[] file, boolean isModel)
      throws IOException {
    ObjectNode object = JSON.createObjectNode();
    while (parser.nextToken() == JsonToken.FIELD_NAME) {
      String field = parser.currentName();
      JsonToken value = parser.nextToken();
      if (isModel && value.isStructStart()) {
        int from = (int) parser.currentTokenLocation().getByteOffset();
        int to = (int) parser.skipChildren().currentLocation().getByteOffset();
        object.putRawValue(
            field, new RawValue(new String(file, from, to - from, StandardCharsets.UTF_8)));
      } else if (field.equals("model") && value == JsonToken.START_OBJECT) {
        object.set(field, outline(parser, file, true));
      } else {
        object.set(field, JSON.readTree(parser));
      }
    }
    return object;
  }

  /**
   * @param prefix whether a text gets a space in front
   * @param legacy whether the text after each special token gets one, too
   */
  private static void llama(ObjectNode json, boolean prefix, boolean legacy) {
    bpe(json, true);
    json.putObject("pre_tokenizer")
        .put("type", "Metaspace")
        .put("replacement", SPACE)
        .put("prepend_scheme", !prefix ? "never" : legacy ? "always" : "first")
        .put("split", false);
    ArrayNode steps = json.putObject("decoder").put("type", "Sequence").putArray("decoders");
    ObjectNode spaces = steps.addObject().put("type", "Replace").put("content", " ");
    spaces.putObject("pattern").put("String", SPACE);
    steps.addObject().put("type", "ByteFallback");
    steps.addObject().put("type", "Fuse");
    if (prefix) {
      steps.addObject().put("type", "Strip").put("content", " ").put("start", 1).put("stop", 0);
    }
  }

  private static void gpt2(ObjectNode json, boolean prefix) {
    bpe(json, false);
    Gpt2Files.bytes(json.putObject("pre_tokenizer")).put("add_prefix_space", prefix);
    Gpt2Files.bytes(json.putObject("decoder"));
  }

  private static void qwen(ObjectNode json, String regex, boolean prefix) {
    bpe(json, false);
    json.putObject("normalizer").put("type", "NFC");
    ArrayNode steps =
        json.putObject("pre_tokenizer").put("type", "Sequence").putArray("pretokenizers");
    ObjectNode words = steps.addObject().put("type", "Split").put("behavior", "Isolated");
    words.put("invert", false).putObject("pattern").put("Regex", regex);
    Gpt2Files.bytes(steps.addObject()).put("add_prefix_space", prefix).put("use_regex", false);
    Gpt2Files.bytes(json.putObject("decoder"));
  }

  /** Keeps only vocabulary and merges of the model, and no normalizer. */
  private static void bpe(ObjectNode json, boolean byteFallback) {
    json.putNull("normalizer");
    json.withObjectProperty("model")
        .retain("type", "vocab", "merges")
        .put("fuse_unk", byteFallback)
        .put("byte_fallback", byteFallback);
  }
}
