package org.estafette.format.tokenizer;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.algorithm.tokenizer.TokenizerProvider;
import org.estafette.algorithm.tokenizer.Tokenizers;
import org.estafette.format.Reading;
import org.estafette.notice.Texts;
import org.estafette.platform.Folders;
import org.jspecify.annotations.Nullable;

/** Reads the tokenizer of a model's folder. */
public final class TokenizerFolder {
  /** The file with a model's stop tokens and its settings for sampling. */
  public static final String GENERATION = "generation_config.json";

  /** The files of all supported tokenizer formats, apart from templates with a name. */
  static final List<String> FILES =
      List.of(
          "tokenizer.json",
          "tokenizer_config.json",
          "special_tokens_map.json",
          "added_tokens.json",
          "vocab.json",
          "merges.txt",
          "tokenizer.model",
          ChatTemplates.DEFAULT_FILE,
          GENERATION);

  static final String MODEL = "config.json";

  /** A bound on a file's size; the largest tokenizers have 40 MB. */
  private static final long MAX_FILE_BYTES = 1L << 28;

  private TokenizerFolder() {}

  /** The numbers of a tokenizer's added tokens, such as {@code <|im_end|>}, by their texts. */
  public static Map<String, Integer> addedTokens(Tokenizer tokenizer) {
    return tokenizer instanceof HuggingFaceTokenizer own ? own.added() : Map.of();
  }

  /** The number of the token with a role such as "pad_token"; null if there is none. */
  public static @Nullable Integer specialToken(Tokenizer tokenizer, String role) {
    String text =
        tokenizer instanceof HuggingFaceTokenizer own ? own.specialByName().get(role) : null;
    return text == null ? null : addedTokens(tokenizer).get(text);
  }

  /**
   * Opens a folder's tokenizer, or the byte tokenizer if it has no tokenizer files.
   *
   * @param path a folder, a {@code tokenizer.json} of any name, or a name on the Hub
   * @throws IOException if a file cannot be read
   * @throws IllegalArgumentException if the files hold no supported tokenizer
   */
  public static Tokenizer open(Path path) throws IOException {
    return open(path, Set.of());
  }

  /** Opens a tokenizer for a run that has its own way of reading. */
  public static Tokenizer open(Path given, Set<Reading> reading) throws IOException {
    return open(given, reading, null, false);
  }

  /**
   * The tokenizer of a stored model.
   *
   * @param generation replaces the folder's own {@link #GENERATION}; null if nothing does
   * @param ofRun whether a run has saved it, whose tokens the type of its model must not overrule
   */
  public static Tokenizer ofModel(Path path, byte @Nullable [] generation, boolean ofRun)
      throws IOException {
    return open(path, Set.of(), generation, ofRun);
  }

  private static Tokenizer open(
      Path given, Set<Reading> reading, byte @Nullable [] generation, boolean ofRun)
      throws IOException {
    Path path = HubTokenizer.folder(given);
    if (!Files.exists(path)) {
      throw new FileNotFoundException(
          path + ": there is no such file or folder (expected a tokenizer.json, or its folder)");
    }
    try {
      Map<String, byte[]> files = read(path);
      if (generation != null) {
        files.put(GENERATION, generation);
      }
      if (reading.contains(Reading.DEFAULT_TEMPLATE)) {
        files = ChatTemplates.onlyDefault(files);
      }
      TokenizerProvider format = Tokenizers.format(files.keySet());
      if (!(format instanceof HuggingFaceProvider huggingFace)) {
        return format.open(files);
      }
      if (ofRun && TokenizerClass.isNamedGeneric(files)) {
        return huggingFace.open(files);
      }
      boolean allFamilies = !reading.contains(Reading.NAMED_TOKENIZER);
      return reading.contains(Reading.LITERAL_TOKENIZER)
          ? huggingFace.openLiterally(files)
          : huggingFace.open(TokenizerClass.pinned(files, modelConfig(path), allFamilies));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(path + ": " + e.getMessage(), e);
    }
  }

  /** The names of the files in a folder that decide what its tokenizer does. */
  public static List<String> files(Path folder) throws IOException {
    Stream<String> named =
        Folders.listIfExists(folder.resolve(ChatTemplates.FOLDER)).stream()
            .map(file -> ChatTemplates.FOLDER + "/" + file.getFileName())
            .filter(ChatTemplates::isNamedFile);
    return Stream.concat(Stream.concat(FILES.stream(), named), Stream.of(MODEL))
        .filter(name -> Files.isRegularFile(folder.resolve(name)))
        .toList();
  }

  /** The {@code model_type} of the model in a tokenizer's folder; empty if there is none. */
  public static String modelType(Path folder) throws IOException {
    return modelConfig(folder).path("model_type").asText("");
  }

  private static JsonNode modelConfig(Path folder) throws IOException {
    Path file = folder.resolve(MODEL);
    return new TokenizerSettings(
            Files.isRegularFile(file) ? Map.of(MODEL, content(file)) : Map.of())
        .json(MODEL);
  }

  private static Map<String, byte[]> read(Path path) throws IOException {
    Map<String, byte[]> files = new TreeMap<>();
    if (Files.isRegularFile(path)) {
      files.put("tokenizer.json", content(path));
      return files;
    }
    for (String name : files(path)) {
      if (!name.equals(MODEL)) {
        files.put(name, content(path.resolve(name)));
      }
    }
    return files;
  }

  private static byte[] content(Path file) throws IOException {
    long size = Files.size(file);
    if (size > MAX_FILE_BYTES) {
      throw new IOException(
          Texts.format(
              "%s has %s bytes (expected at most %s in a tokenizer's file)",
              file, size, MAX_FILE_BYTES));
    }
    return Files.readAllBytes(file);
  }
}
