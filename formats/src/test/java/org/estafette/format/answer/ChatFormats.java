package org.estafette.format.answer;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.algorithm.tokenizer.Tokenizers;
import org.estafette.format.tokenizer.TokenizerFolder;

/** Tokenizers with the chat templates of real models, and a token for each byte. */
public final class ChatFormats {
  private static final Path FOLDER =
      Path.of(System.getProperty("estafette.root"), "formats/src/test/resources/chats");
  private static final Pattern SPECIAL = Pattern.compile("<\\|[\\w\"]+\\|?>|<\\w+\\|>");

  private ChatFormats() {}

  /** As with a base model, its files do not say what ends a turn. */
  public static Tokenizer tokenizer(String name) {
    try {
      String template = Files.readString(FOLDER.resolve(name + ".jinja"));
      Map<String, byte[]> files =
          new HashMap<>(TokenizerFolder.open(FOLDER.resolve("tokenizer")).files());
      JsonNode definition = new ObjectMapper().readTree(files.get("tokenizer.json"));
      ArrayNode added = (ArrayNode) definition.get("added_tokens");
      for (String token : SPECIAL.matcher(template).results().map(MatchResult::group).toList()) {
        if (!added.findValuesAsText("content").contains(token)) {
          ObjectNode entry = added.get(0).deepCopy();
          added.add(entry.put("id", 256 + added.size()).put("content", token));
        }
      }
      files.put("tokenizer.json", definition.toString().getBytes(UTF_8));
      files.put("chat_template.jinja", template.getBytes(UTF_8));
      return Tokenizers.of(files);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
