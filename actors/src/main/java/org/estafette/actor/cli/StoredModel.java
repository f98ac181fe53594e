package org.estafette.actor.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.estafette.actor.checkpoint.CheckpointException;
import org.estafette.actor.config.ConfigException;
import org.estafette.format.model.ModelFolder;
import org.jspecify.annotations.Nullable;

/** Finds the language model that a path refers to. */
final class StoredModel {
  private StoredModel() {}

  /**
   * The model's folder: a Hugging Face folder, a checkpoint, or a run's newest one. Checkpoints are
   * verified.
   *
   * @param base the value of {@code --base}; null if it is not given
   */
  static ModelFolder open(Path path, @Nullable Path base) throws IOException {
    Path found = isExternal(path) ? path : CheckpointLocator.open(path).path();
    if (!ModelFolder.is(found)) {
      throw new CheckpointException(
          found + " does not contain a language model (expected a config.json that describes one)");
    }
    if (base != null && !ModelFolder.hasAdapters(found)) {
      throw new ConfigException(
          "--base with " + found + ", which is a whole model (expected an adapter)");
    }
    ModelFolder folder = ModelFolder.open(found, base);
    String unused = folder.unusedTensors();
    if (unused != null) {
      System.err.println("  caution   " + unused);
    }
    return folder;
  }

  /** Whether a path is a model's folder that no run has written. */
  static boolean isExternal(Path path) {
    return ModelFolder.is(path) && !Files.exists(path.resolve("manifest.json"));
  }
}
