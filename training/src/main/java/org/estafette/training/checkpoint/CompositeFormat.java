package org.estafette.training.checkpoint;

import java.io.IOException;
import java.util.List;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.config.setting.ConfigException;

/**
 * Knows the checkpoints of one kind of composite model, which consists of several models and has
 * files of its own. An extension offers it as a service.
 */
public interface CompositeFormat {
  /** The format of a composite checkpoint; a {@link ConfigException} if no extension knows it. */
  static CompositeFormat of(StoredCheckpoint checkpoint) {
    return Extensions.all(CompositeFormat.class).stream()
        .filter(format -> format.reads(checkpoint))
        .findFirst()
        .orElseThrow(
            () -> Extensions.missing(checkpoint.folder() + ", which holds several models,"));
  }

  /** Whether the checkpoint has its files. */
  boolean reads(StoredCheckpoint checkpoint);

  /** The lines about the model that {@code checkpoint show} prints. */
  List<String> describe(StoredCheckpoint checkpoint) throws IOException;

  /** The error for a command that needs a single model. */
  ConfigException notOneModel(StoredCheckpoint checkpoint) throws IOException;

  /** The error for a run with a single model that is to go on from the checkpoint. */
  CheckpointException notOfRun(StoredCheckpoint checkpoint);
}
