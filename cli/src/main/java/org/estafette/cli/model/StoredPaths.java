package org.estafette.cli.model;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.estafette.actor.session.CheckpointLocator;
import org.estafette.actor.session.StoredModel;
import org.estafette.format.model.ModelFolder;
import org.estafette.platform.Folders;
import org.estafette.platform.Platform;
import org.estafette.training.checkpoint.ModuleFiles;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.config.setting.ConfigException;
import org.jspecify.annotations.Nullable;

/** The paths of a checkpoint, each as an ordinary model in a temporary folder. */
final class StoredPaths implements AutoCloseable {
  private final StoredCheckpoint checkpoint;
  private final ModuleFiles modules;
  private final Map<Integer, Path> folders = new HashMap<>();

  private StoredPaths(StoredCheckpoint checkpoint) throws IOException {
    this.checkpoint = checkpoint;
    this.modules = ModuleFiles.of(checkpoint);
  }

  /**
   * The paths of a checkpoint, or of a run's newest; null for any other model.
   *
   * @param wanted the value of {@code --path}; null if it is not given
   * @throws ConfigException if the model has no such path
   */
  static @Nullable StoredPaths find(Path model, @Nullable Integer wanted) throws IOException {
    StoredPaths paths = mayBeIn(model) ? new StoredPaths(CheckpointLocator.open(model)) : null;
    if (wanted != null && paths == null) {
      throw new ConfigException(
          "--path with "
              + model
              + ", which has none (expected a run that was trained with --paths)");
    }
    if (wanted != null && paths != null && (wanted < 0 || wanted >= paths.count())) {
      throw new ConfigException("--path " + wanted + " (expected " + paths.range() + ")");
    }
    return paths;
  }

  /** Looks only at names, so that an ordinary checkpoint is not verified twice. */
  private static boolean mayBeIn(Path model) throws IOException {
    if (!Files.isDirectory(model) || StoredModel.isExternal(model)) {
      return false;
    }
    List<Path> checkpoints =
        Files.exists(model.resolve("manifest.json"))
            ? List.of(model)
            : CheckpointLocator.store(model).list();
    return checkpoints.stream().anyMatch(c -> Files.exists(c.resolve(ModuleFiles.INDEX)));
  }

  private String range() {
    return "0 to " + (count() - 1);
  }

  int count() {
    return modules.shape().paths();
  }

  /** The path of a document that begins with these tokens. */
  int route(int[] tokens) {
    return modules.router().route(tokens);
  }

  /** The error for a command that was not told which path to take. */
  ConfigException noneChosen() throws IOException {
    return StoredModel.notOneModel(checkpoint);
  }

  /**
   * A path's model, which can be read until this object is closed.
   *
   * @param base the value of {@code --base}; null if it is not given
   */
  ModelFolder open(int path, @Nullable Path base) throws IOException {
    Path folder = folders.get(path);
    if (folder == null) {
      folder = Files.createTempDirectory("estafette-path-");
      folders.put(path, folder);
      modules.writePath(path, folder);
      // A chat often ends with Ctrl+C.
      Folders.walk(folder).forEach(file -> file.toFile().deleteOnExit());
    }
    return StoredModel.open(folder, base);
  }

  @Override
  public void close() throws IOException {
    for (Path folder : folders.values()) {
      for (Path file : Folders.walk(folder).reversed()) {
        Platform.current().files().deleteUnlessInUse(file);
      }
    }
  }
}
