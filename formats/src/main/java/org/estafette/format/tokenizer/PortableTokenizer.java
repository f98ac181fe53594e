package org.estafette.format.tokenizer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.estafette.algorithm.tokenizer.Tokenizer;

/** Writes a tokenizer's files so that other programs find the tokens that it finds here. */
public final class PortableTokenizer {
  /** So many tokens of a vocabulary make the text on which two tokenizers are compared. */
  private static final int COMPARED = 5000;

  private PortableTokenizer() {}

  /**
   * The tokenizer whose tokens transformers finds beside a model of this type, which may overrule
   * the class that the files name. It is the given object if the type overrules nothing. It keeps
   * its tokens, unless the type has its own rules for splitting text, as Qwen2 has.
   */
  public static Tokenizer beside(Tokenizer tokenizer, String modelType) {
    if (!(tokenizer instanceof HuggingFaceTokenizer own)) {
      return tokenizer;
    }
    JsonNode model = JsonNodeFactory.instance.objectNode().put("model_type", modelType);
    Map<String, byte[]> files = new TreeMap<>(TokenizerClass.pinned(own.files(), model, true));
    TokenizerClass chosen = TokenizerClass.of(files);
    if (chosen == TokenizerClass.of(own.files())) {
      return tokenizer;
    }
    // Transformers 4 and the generic class follow tokenizer.json, so it must state the rules.
    boolean keepsRules = chosen == TokenizerClass.GENERIC;
    files.put(TokenizerJson.NAME, TokenizerPipeline.of(keepsRules ? own.files() : files));
    ObjectNode config = new TokenizerSettings(files).config().deepCopy();
    own.specialByName().forEach((role, text) -> config.putIfAbsent(role, config.textNode(text)));
    put(config, files);
    return HuggingFaceTokenizer.of(files);
  }

  /**
   * Whether transformers would force a class on this tokenizer that does not fit its vocabulary.
   */
  public static boolean isGarbledBeside(Tokenizer tokenizer, String modelType) {
    return TokenizerClass.needsBytes(modelType) && !TokenizerClass.isByteLevel(tokenizer.files());
  }

  /** Whether transformers finds the tokenizer's own tokens {@link #beside} a model of this type. */
  public static boolean keepsTokensBeside(Tokenizer tokenizer, String modelType) {
    Tokenizer fitted = beside(tokenizer, modelType);
    return fitted.equals(tokenizer) || splitAlike(tokenizer, fitted);
  }

  /** Whether two tokenizers with one vocabulary split a text of many of its tokens alike. */
  private static boolean splitAlike(Tokenizer one, Tokenizer other) {
    int step = Math.ceilDiv(one.vocabulary(), COMPARED);
    String text =
        IntStream.iterate(0, token -> token < one.vocabulary(), token -> token + step)
            .mapToObj(one::decode)
            .collect(Collectors.joining(" ", HuggingFaceTokenizer.PROBE, ""));
    return Arrays.equals(one.encode(text), other.encode(text));
  }

  /** The {@link #files(Tokenizer) files} for the folder of a model of this type. */
  public static Map<String, byte[]> files(Tokenizer tokenizer, String modelType) {
    Tokenizer fitted = beside(tokenizer, modelType);
    return files(fitted.equals(tokenizer) || splitAlike(tokenizer, fitted) ? fitted : tokenizer);
  }

  /** The tokenizer's files, without the settings that would mislead another program. */
  public static Map<String, byte[]> files(Tokenizer tokenizer) {
    Map<String, byte[]> files = new TreeMap<>(tokenizer.files());
    if (!(new TokenizerSettings(files).config() instanceof ObjectNode given)) {
      return files;
    }
    ObjectNode config = given.deepCopy();
    // The code that auto_map names is neither run nor copied, and the other key may hold a path.
    config.remove(List.of("auto_map", "name_or_path"));
    if (files.containsKey(ChatTemplates.DEFAULT_FILE)) {
      config.remove(ChatTemplates.KEY); // The converter of llama.cpp would prefer it to the file.
    }
    if (files.containsKey(TokenizerJson.NAME)) {
      TokenizerClass.nameIfGeneric(files, config);
    }
    if (!config.equals(given)) {
      put(config, files);
    }
    return files;
  }

  private static void put(ObjectNode config, Map<String, byte[]> files) {
    files.put(TokenizerSettings.CONFIG, config.toPrettyString().getBytes(StandardCharsets.UTF_8));
  }
}
