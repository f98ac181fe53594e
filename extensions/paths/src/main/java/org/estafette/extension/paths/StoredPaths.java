package org.estafette.extension.paths;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.commons.io.function.Uncheck;
import org.estafette.actor.session.CheckpointLocator;
import org.estafette.actor.session.StoredModel;
import org.estafette.cli.model.ModelPart;
import org.estafette.format.model.ModelFolder;
import org.estafette.platform.Folders;
import org.estafette.platform.Platform;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.feature.paths.ModuleFiles;
import org.estafette.training.feature.paths.PathFormat;
import org.jspecify.annotations.Nullable;

/** The paths of a checkpoint, each as an ordinary model in a temporary folder. */
final class StoredPaths implements ModelPart {
  /** What a command does without {@code --path}. */
  enum Unchosen {
    REFUSE,
    ROUTE
  }

  private final StoredCheckpoint checkpoint;
  private final ModuleFiles modules;
  private final @Nullable Path base;
  private final @Nullable Integer chosen;
  private final Unchosen unchosen;
  private final Map<Integer, Path> folders = new HashMap<>();

  private StoredPaths(
      StoredCheckpoint checkpoint, @Nullable Path base, @Nullable Integer chosen, Unchosen unchosen)
      throws IOException {
    this.base = base;
    this.chosen = chosen;
    this.unchosen = unchosen;
    this.checkpoint = checkpoint;
    this.modules = ModuleFiles.of(checkpoint);
  }

  /**
   * The paths of a checkpoint, or of a run's newest; empty for any other model.
   *
   * @param wanted the value of {@code --path}; null if it is not given
   * @throws ConfigException if the model has no such path
   */
  static Optional<ModelPart> find(
      Path model, @Nullable Path base, @Nullable Integer wanted, Unchosen unchosen)
      throws IOException {
    if (!mayBeIn(model)) {
      if (wanted != null) {
        throw new ConfigException(
            "--path with "
                + model
                + ", which has none (expected a run that was trained with --paths)");
      }
      return Optional.empty();
    }
    StoredPaths paths = new StoredPaths(CheckpointLocator.open(model), base, wanted, unchosen);
    if (wanted != null && (wanted < 0 || wanted >= paths.count())) {
      throw new ConfigException(
          "--path " + wanted + " (expected 0 to " + (paths.count() - 1) + ")");
    }
    return Optional.of(paths);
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

  private int count() {
    return modules.shape().paths();
  }

  @Override
  public String name() {
    return "path " + chosen;
  }

  @Override
  public ModelFolder open() throws IOException {
    if (chosen == null && unchosen == Unchosen.REFUSE) {
      throw new PathFormat().notOneModel(checkpoint);
    }
    // All paths have the same tokenizer and architecture.
    return open(chosen == null ? 0 : chosen);
  }

  @Override
  public Optional<Function<int[], ModelFolder>> byPrompt() {
    return Optional.of(this::openFor);
  }

  private ModelFolder openFor(int[] prompt) {
    int number = chosen != null ? chosen : modules.router().route(prompt);
    String how = chosen != null ? "" : ", chosen by the router";
    System.err.println("  path      " + number + " of " + count() + how);
    return Uncheck.get(() -> open(number));
  }

  private ModelFolder open(int path) throws IOException {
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
