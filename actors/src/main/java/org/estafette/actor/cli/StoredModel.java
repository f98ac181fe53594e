package org.estafette.actor.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.estafette.actor.checkpoint.CheckpointException;
import org.estafette.actor.pretrained.ModelFolder;

/** Finds the language model that a path refers to. */
final class StoredModel {
  private StoredModel() {}

  /**
   * The model's folder: a Hugging Face folder, a checkpoint, or a run's newest one. Checkpoints are
   * verified.
   */
  static ModelFolder open(Path path) throws IOException {
    if (isExternal(path)) {
      return ModelFolder.open(path);
    }
    Path checkpoint = CheckpointLocator.open(path).path();
    if (!ModelFolder.is(checkpoint)) {
      throw new CheckpointException(
          checkpoint
              + " does not contain a language model (expected a config.json that describes one)");
    }
    return ModelFolder.open(checkpoint);
  }

  /** Whether a path is a model's folder that no run has written. */
  static boolean isExternal(Path path) {
    return ModelFolder.is(path) && !Files.exists(path.resolve("manifest.json"));
  }
}
