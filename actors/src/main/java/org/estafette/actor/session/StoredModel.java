package org.estafette.actor.session;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.estafette.format.hub.HubName;
import org.estafette.format.model.HubModel;
import org.estafette.format.model.ModelFolder;
import org.estafette.notice.Notice;
import org.estafette.training.checkpoint.CheckpointException;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.model.BaseSettings;
import org.estafette.training.record.RunFolder;
import org.jspecify.annotations.Nullable;

/** Finds the language model that a path refers to. */
public final class StoredModel {
  private StoredModel() {}

  /**
   * The model's folder: a Hugging Face folder, a checkpoint, a run's newest one, or the cached
   * files of a name on the Hub. Checkpoints are verified.
   *
   * @param base the value of {@code --base}; null if it is not given
   */
  public static ModelFolder open(Path path, @Nullable Path base) throws IOException {
    ModelFolder.refuseGguf(path);
    StoredCheckpoint checkpoint = isExternal(path) ? null : CheckpointLocator.open(path);
    if (checkpoint != null) {
      checkpoint.requireOneModel();
    }
    Path found = checkpoint == null ? path : checkpoint.folder();
    HubName name = HubName.of(found);
    if (name == null && !ModelFolder.is(found)) {
      throw new CheckpointException(
          found + " does not contain a language model (expected a config.json that describes one)");
    }
    if (base != null && !isAdapter(found, name)) {
      throw new ConfigException(
          "--base with " + found + ", which is a whole model (expected an adapter)");
    }
    ModelFolder folder = ModelFolder.open(found, base);
    String unused = folder.unusedTensors();
    if (unused != null) {
      System.err.println(Notice.caution(unused).indented());
    }
    return folder;
  }

  private static boolean isAdapter(Path path, @Nullable HubName name) throws IOException {
    return ModelFolder.hasAdapters(name == null ? path : HubModel.inspect(name).folder());
  }

  /** Whether a path is in the folder of a run that began without a pretrained model. */
  public static boolean isFromScratch(Path path) {
    return runConfig(path).filter(StoredModel::beganFromScratch).isPresent();
  }

  /** The config.conf of the run in whose folder a path is. */
  public static Optional<Path> runConfig(Path path) {
    if (isExternal(path)) {
      return Optional.empty();
    }
    // The deepest are RUN/checkpoints/epochs/epoch-N.
    return Stream.of("", "../", "../../", "../../../")
        .map(up -> path.toAbsolutePath().resolve(up + "config.conf").normalize())
        .filter(Files::isRegularFile)
        .findFirst();
  }

  private static boolean beganFromScratch(Path conf) {
    try {
      return !BaseSettings.isPretrained(ConfigReader.recorded(conf));
    } catch (ConfigException e) {
      return false; // Its model is of use without it.
    }
  }

  /** A name on the Hub with its commit, whose model is fetched; any other path as it is. */
  public static Path pinned(Path path) throws IOException {
    HubName name = HubName.of(path);
    return name == null ? path : Path.of(HubModel.fetch(name).name().toString());
  }

  /** Whether a path is a name on the Hub, or a model's folder that no run has written. */
  public static boolean isExternal(Path path) {
    // A run that has no best checkpoint is not to be looked for on the Hub.
    boolean ofRun =
        path.endsWith(RunFolder.BEST) && Files.isDirectory(path.resolveSibling("checkpoints"));
    return (!ofRun && HubName.of(path) != null)
        || (ModelFolder.is(path) && !Files.exists(path.resolve("manifest.json")));
  }
}
