package org.estafette.format.model;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.estafette.format.GitLfs;
import org.estafette.format.ModelFileException;
import org.estafette.format.safetensors.WeightFiles;

/**
 * Identifies a model and its tokenizer, wherever they are.
 *
 * @param sha256 the digest of each file by its name, as {@code sha256sum} prints it
 */
public record FileDigests(Map<String, String> sha256) {
  /** No digests are known, so any files pass. */
  public static final FileDigests NONE = new FileDigests(Map.of());

  /** The file in which an adapter keeps the digests of its base model. */
  public static final String NAME = "base_model_sha256.json";

  /** The files that decide which token gets which ID. */
  private static final List<String> VOCABULARY =
      List.of("tokenizer.json", "vocab.json", "merges.txt");

  /**
   * The files of the vocabulary, and the settings that decide on special tokens and on how text is
   * split.
   */
  private static final List<String> TOKENIZER =
      Stream.concat(
              VOCABULARY.stream(),
              Stream.of("tokenizer_config.json", "special_tokens_map.json", "added_tokens.json"))
          .toList();

  private static final ObjectMapper JSON = new ObjectMapper();

  public FileDigests {
    sha256 = Map.copyOf(sha256);
  }

  /**
   * Reads what {@link #text} wrote.
   *
   * @throws IllegalArgumentException if it is anything else
   */
  public static FileDigests parse(String text) {
    try {
      return text.isEmpty()
          ? NONE
          : new FileDigests(JSON.readValue(text, new TypeReference<Map<String, String>>() {}));
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(
          "digests " + text.strip() + " (expected a JSON object with the SHA-256 of each file)", e);
    }
  }

  /** The digests as JSON, on one line. */
  public String text() {
    return JSON.valueToTree(new TreeMap<>(sha256)).toString();
  }

  /** The configuration and weights in a folder, or a single safetensors file. */
  public static FileDigests ofModel(Path model) throws IOException {
    Map<String, String> digests = new TreeMap<>();
    if (!Files.isDirectory(model)) {
      return new FileDigests(Map.of("model.safetensors", digest(model)));
    }
    boolean adapter = ModelFolder.hasAdapters(model);
    String config = adapter ? AdapterConfig.NAME : ModelFolder.CONFIG;
    digests.put(config, digest(model.resolve(config)));
    try (WeightFiles weights = WeightFiles.open(model)) {
      for (String name : weights.fileNames()) {
        digests.put(name, digest(model.resolve(name)));
      }
    }
    return new FileDigests(digests);
  }

  /** The tokenizer in a folder, or a tokenizer.json of any name. */
  public static FileDigests ofTokenizer(Path tokenizer) throws IOException {
    if (Files.isRegularFile(tokenizer)) {
      return new FileDigests(Map.of(VOCABULARY.getFirst(), digest(tokenizer)));
    }
    // The other vocabularies are only read if there is no tokenizer.json.
    boolean single = Files.exists(tokenizer.resolve(VOCABULARY.getFirst()));
    Map<String, String> digests = new TreeMap<>();
    for (String name : TOKENIZER) {
      boolean unread = single && VOCABULARY.indexOf(name) > 0;
      if (!unread && Files.exists(tokenizer.resolve(name))) {
        digests.put(name, digest(tokenizer.resolve(name)));
      }
    }
    return new FileDigests(digests);
  }

  /** Whether a config.json was recorded, and the model in that folder has another one. */
  public boolean hasOtherConfig(Path model) throws IOException {
    String recorded = sha256.get(ModelFolder.CONFIG);
    Path config = model.resolve(ModelFolder.CONFIG);
    return recorded != null && Files.isRegularFile(config) && !recorded.equals(digest(config));
  }

  public FileDigests and(FileDigests other) {
    Map<String, String> all = new TreeMap<>(sha256);
    all.putAll(other.sha256);
    return new FileDigests(all);
  }

  /**
   * Refuses any model but the recorded one.
   *
   * @throws ModelFileException naming the first file that differs
   */
  public void checkModel(Path model) throws IOException {
    Set<String> names = new TreeSet<>(sha256.keySet());
    names.removeAll(TOKENIZER);
    if (!names.isEmpty()) {
      check(names, ofModel(model), model, "base model");
    }
  }

  /**
   * Refuses any tokenizer but the recorded one.
   *
   * @throws ModelFileException naming the first file that differs
   */
  public void checkTokenizer(Path tokenizer) throws IOException {
    Set<String> names = new TreeSet<>(sha256.keySet());
    names.retainAll(TOKENIZER);
    if (!names.isEmpty()) {
      // An empty path is no tokenizer, and not the working directory.
      FileDigests seen = tokenizer.toString().isEmpty() ? NONE : ofTokenizer(tokenizer);
      check(names, seen, tokenizer, "tokenizer");
    }
  }

  private void check(Set<String> names, FileDigests seen, Path path, String what)
      throws ModelFileException {
    for (String name : names) {
      String digest = seen.sha256.get(name);
      if (digest == null || !digest.equals(sha256.get(name))) {
        throw ModelFileException.formatted(
            "%s %s (expected SHA-256 %s): this is not the %s that training began with; give"
                + " the folder of that one with --base DIR",
            Files.isDirectory(path) ? path.resolve(name) : path,
            digest == null ? "is not among the " + what + "'s files" : "has SHA-256 " + digest,
            sha256.get(name),
            what);
      }
    }
  }

  private static String digest(Path file) throws IOException {
    GitLfs.refusePointer(file);
    return KnownDigests.of(file);
  }
}
