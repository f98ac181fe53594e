package org.estafette.format.tokenizer;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.ObjIntConsumer;
import java.util.stream.Stream;
import org.estafette.algorithm.tokenizer.ByteLevel;
import org.estafette.notice.Require;

/**
 * Properties of a {@code tokenizer.json} that the native library does not expose.
 *
 * @param vocabulary one more than the largest token
 * @param special IDs of the added tokens, which are matched before all others
 * @param bytes IDs of the byte fallback tokens, such as {@code <0x0A>}
 * @param isBpe whether it has merges, unlike WordPiece and unigram models
 * @param splitsAtSpaces whether no token spans a word and the following space, so that words can be
 *     encoded separately
 * @param splitsAtPunctuation whether no token spans a letter and the following punctuation
 */
record TokenizerJson(
    int vocabulary,
    Map<String, Integer> special,
    Set<Integer> bytes,
    boolean isBpe,
    boolean splitsAtSpaces,
    boolean splitsAtPunctuation) {
  static final String NAME = "tokenizer.json";

  private static final ObjectMapper JSON = new ObjectMapper();

  /** Statistics gathered while streaming the vocabulary. */
  private static final class Vocabulary {
    private int size;
    private final Set<Integer> bytes = new HashSet<>();

    /** Tokens with a leading space in byte-level notation; below, in SentencePiece's. */
    private int byteLevelSpaces;

    private int metaspaces;

    /** Tokens that span a word boundary, if read as plain text or in byte-level notation. */
    private final Set<String> spaced = new HashSet<>();

    private final Set<String> spacedByteLevel = new HashSet<>();
    private final Set<String> punctuated = new HashSet<>();
    private final Set<String> punctuatedByteLevel = new HashSet<>();

    void add(String token, int id) {
      size = Math.max(size, id + 1);
      byteLevelSpaces += token.startsWith("\u0120") ? 1 : 0;
      metaspaces += token.startsWith("\u2581") ? 1 : 0;
      if (token.length() == 6 && token.startsWith("<0x")) {
        bytes.add(id);
      } else {
        add(token, token.replace('\u2581', ' '), spaced, punctuated);
        add(token, ByteLevel.text(token), spacedByteLevel, punctuatedByteLevel);
      }
    }

    private static void add(String token, String text, Set<String> spaced, Set<String> punctuated) {
      if (WordCache.containsBoundary(text, false)) {
        spaced.add(token);
      }
      if (WordCache.containsBoundary(text, true)) {
        punctuated.add(token);
      }
    }

    /** Whether all tokens but the special ones are within words. */
    boolean staysWithinWords(boolean punctuation, Set<String> special) {
      boolean byteLevel = byteLevelSpaces > metaspaces;
      return special.containsAll(
          punctuation
              ? (byteLevel ? punctuatedByteLevel : punctuated)
              : byteLevel ? spacedByteLevel : spaced);
    }
  }

  /**
   * Reads the file token by token: the largest have hundreds of thousands.
   *
   * @throws IllegalArgumentException if it is damaged, or not a tokenizer file
   */
  static TokenizerJson of(byte[] content) {
    Vocabulary vocabulary = new Vocabulary();
    Map<String, Integer> special = new HashMap<>();
    boolean splitsAtSpaces = true;
    boolean isBpe = false;
    try (JsonParser json = JSON.createParser(content)) {
      json.nextToken();
      while (json.nextToken() == JsonToken.FIELD_NAME) {
        String field = json.currentName();
        json.nextToken();
        if (field.equals("model")) {
          isBpe = model(json, vocabulary::add);
        } else if (field.equals("added_tokens")) {
          for (JsonNode added : JSON.<JsonNode>readTree(json)) {
            String text = added.path("content").asText();
            special.put(text, added.path("id").asInt());
            splitsAtSpaces &=
                text.indexOf(' ') < 0
                    && Stream.of("lstrip", "rstrip", "single_word")
                        .noneMatch(flag -> added.path(flag).asBoolean());
          }
        } else {
          json.skipChildren();
        }
      }
    } catch (IOException e) {
      throw damaged(e);
    }
    Require.argument(
        vocabulary.size != 0,
        "tokenizer.json has no vocabulary (expected model.vocab, as Hugging Face's tokenizers"
            + " write it)");
    int size = special.values().stream().mapToInt(n -> n + 1).reduce(vocabulary.size, Math::max);
    return new TokenizerJson(
        size,
        Map.copyOf(special),
        Set.copyOf(vocabulary.bytes),
        isBpe,
        splitsAtSpaces && vocabulary.staysWithinWords(false, special.keySet()),
        vocabulary.staysWithinWords(true, special.keySet()));
  }

  static void forEachToken(byte[] content, ObjIntConsumer<String> vocabulary) {
    try (JsonParser json = JSON.createParser(content)) {
      json.nextToken();
      while (json.nextToken() == JsonToken.FIELD_NAME) {
        boolean wanted = json.currentName().equals("model");
        json.nextToken();
        if (wanted) {
          model(json, vocabulary);
        } else {
          json.skipChildren();
        }
      }
    } catch (IOException e) {
      throw damaged(e);
    }
  }

  static IllegalArgumentException damaged(IOException e) {
    return new IllegalArgumentException(NAME + " is damaged: " + e.getMessage(), e);
  }

  /** Returns whether the model has merges. */
  private static boolean model(JsonParser json, ObjIntConsumer<String> vocabulary)
      throws IOException {
    boolean merges = false;
    while (json.nextToken() == JsonToken.FIELD_NAME) {
      merges |= json.currentName().equals("merges");
      boolean wanted = json.currentName().equals("vocab");
      JsonToken value = json.nextToken();
      if (wanted && value == JsonToken.START_OBJECT) {
        while (json.nextToken() == JsonToken.FIELD_NAME) {
          String token = json.currentName();
          json.nextToken();
          vocabulary.accept(token, json.getIntValue());
        }
      } else if (wanted && value == JsonToken.START_ARRAY) {
        // A unigram model has pairs of token and score.
        for (int id = 0; json.nextToken() == JsonToken.START_ARRAY; id++) {
          vocabulary.accept(json.nextTextValue(), id);
          while (json.nextToken() != JsonToken.END_ARRAY) {}
        }
      } else {
        json.skipChildren();
      }
    }
    return merges;
  }
}
