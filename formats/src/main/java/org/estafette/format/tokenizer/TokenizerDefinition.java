package org.estafette.format.tokenizer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.Map;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.jspecify.annotations.Nullable;

/**
 * All that another program needs to tokenize as a tokenizer does.
 *
 * @param pipeline the {@code tokenizer.json} that runs, which the folder's settings have changed
 * @param special the text of each special token by its role, such as "eos_token"
 * @param chatTemplates by their names
 */
public record TokenizerDefinition(
    JsonNode pipeline, Map<String, String> special, Map<String, String> chatTemplates) {
  /** The default template; null if there is none. */
  public @Nullable String chatTemplate() {
    return chatTemplates.get(ChatTemplates.DEFAULT);
  }

  /**
   * @throws IllegalArgumentException if the tokenizer's files are not in Hugging Face's format
   */
  public static TokenizerDefinition of(Tokenizer tokenizer) {
    Map<String, byte[]> files = tokenizer.files();
    if (!files.containsKey(TokenizerJson.NAME)) {
      throw new IllegalArgumentException(
          "the tokenizer has the files " + files.keySet() + " (expected a tokenizer.json)");
    }
    TokenizerSettings settings = new TokenizerSettings(files);
    try {
      return new TokenizerDefinition(
          new ObjectMapper().readTree(TokenizerPipeline.of(files)),
          SpecialTokenNames.of(settings, TokenizerClass.of(files)).texts(),
          ChatTemplates.in(files));
    } catch (IOException e) {
      throw TokenizerJson.damaged(e);
    }
  }
}
