package org.estafette.actor.session;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.estafette.notice.Notice;
import org.estafette.training.checkpoint.CheckpointException;
import org.estafette.training.checkpoint.CheckpointStore;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.record.RunFolder;
import org.estafette.training.run.StateCheckpoints;

/**
 * Finds the checkpoint that a path refers to: the path itself, or the newest checkpoint of a run
 * folder.
 */
public final class CheckpointLocator {
  private CheckpointLocator() {}

  public static StoredCheckpoint open(Path path) throws IOException {
    if (Files.isRegularFile(path.resolve("manifest.json"))) {
      return CheckpointStore.open(path);
    }

    CheckpointStore.Search search = store(path).latest();
    StoredCheckpoint checkpoint = search.checkpoint();
    if (checkpoint == null) {
      throw new CheckpointException(
          path
              + " has no intact checkpoint"
              + (search.corrupt().isEmpty()
                  ? ""
                  : ":\n"
                      + StateCheckpoints.reports(search).stream()
                          .map(Notice::line)
                          .collect(Collectors.joining("\n"))));
    }
    return checkpoint;
  }

  /** The store of a run, given the run's folder or its {@code checkpoints/}. */
  public static CheckpointStore store(Path path) throws IOException {
    Path store =
        Files.isDirectory(path.resolve("checkpoints")) ? path.resolve("checkpoints") : path;
    if (!Files.isDirectory(store) && path.endsWith(RunFolder.BEST)) {
      throw new CheckpointException(
          path
              + " does not exist (expected the best checkpoint, which a run keeps from its first"
              + " validation on); name the folder checkpoints beside it for the last one");
    }
    if (!Files.isDirectory(store)) {
      throw new CheckpointException(
          path
              + " is neither a checkpoint nor a run folder (expected a folder with manifest.json)");
    }
    return new CheckpointStore(store, 1);
  }
}
