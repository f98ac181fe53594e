package org.estafette.training.model;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.estafette.format.tokenizer.ChatTemplates;
import org.estafette.platform.Folders;
import org.estafette.training.checkpoint.Checkpoint;
import org.estafette.training.checkpoint.ScriptWeights;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.jspecify.annotations.Nullable;

/**
 * The files that the first training process saves for all checkpoints of its run: configuration,
 * tokenizer and frozen tensors.
 */
public final class ScriptFiles {
  private static final String CONFIG = "config.json";
  private static final String FROZEN = "frozen.safetensors";
  private static final String ADAPTER_NAMES = "adapter_names.json";
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Map<String, byte[]> files = new TreeMap<>();
  private Map<String, Object> config = Map.of();
  private Map<String, String> adapterNames = Map.of();
  private @Nullable Path frozen;

  private ScriptFiles() {}

  /** Where they are in a run's folder. */
  public static Path in(Path run) {
    return run.resolve("init").resolve("files");
  }

  /** Reads those of the run with that folder of checkpoints; most runs have none. */
  public static ScriptFiles beside(Path checkpoints) throws IOException {
    ScriptFiles found = new ScriptFiles();
    Path folder = in(checkpoints.toAbsolutePath().resolve("..").normalize());
    Path templates = folder.resolve(ChatTemplates.FOLDER);
    for (Path file : Folders.listIfExists(folder)) {
      if (!file.equals(templates)) {
        found.add(String.valueOf(file.getFileName()), file);
      }
    }
    for (Path file : Folders.listIfExists(templates)) {
      found.add(ChatTemplates.FOLDER + "/" + file.getFileName(), file);
    }
    return found;
  }

  private void add(String name, Path file) throws IOException {
    switch (name) {
      case FROZEN -> frozen = file;
      case CONFIG ->
          config =
              JSON.readValue(file.toFile(), new TypeReference<LinkedHashMap<String, Object>>() {});
      case ADAPTER_NAMES -> {
        byte[] content = Files.readAllBytes(file);
        adapterNames = names(content);
        files.put(name, content);
      }
      default -> {
        try {
          // Refuses now what no checkpoint could hold later.
          Checkpoint.builder("", 0).file(name, new byte[0]);
          files.put(name, Files.readAllBytes(file));
        } catch (IllegalArgumentException | IOException e) {
          throw new IOException(file + " cannot be part of a checkpoint: " + e.getMessage(), e);
        }
      }
    }
  }

  private static Map<String, String> names(byte[] content) throws IOException {
    return JSON.readValue(content, new TypeReference<Map<String, String>>() {});
  }

  /**
   * Maps the names of a layout to those in a checkpoint.
   *
   * @param usual applies unless the checkpoint holds a script's adapter
   */
  public static UnaryOperator<String> namesIn(
      StoredCheckpoint checkpoint, UnaryOperator<String> usual) throws IOException {
    if (!checkpoint.files().contains(ADAPTER_NAMES)) {
      return usual;
    }
    Map<String, String> names = names(checkpoint.file(ADAPTER_NAMES));
    return own -> names.getOrDefault(own, own);
  }

  public void addTo(Checkpoint.Builder checkpoint) {
    files.forEach(checkpoint::file);
    if (!config.isEmpty()) {
      checkpoint.modelConfig(config);
    }
    if (frozen != null || !adapterNames.isEmpty()) {
      checkpoint.scriptWeights(new ScriptWeights(frozen, adapterNames));
    }
  }
}
