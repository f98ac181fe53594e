package org.estafette.training.checkpoint;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.estafette.format.safetensors.SafetensorsFile;
import org.estafette.format.safetensors.WeightFiles;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Layout;

/** A checkpoint on disk that was intact when it was opened. Each method reads from disk. */
public final class StoredCheckpoint {

  private final Path folder;
  private final Manifest manifest;

  StoredCheckpoint(Path folder, Manifest manifest) {
    this.folder = folder;
    this.manifest = manifest;
  }

  public Path folder() {
    return folder;
  }

  public String run() {
    return manifest.run();
  }

  /** Number of updates applied to the global model. */
  public long version() {
    return manifest.version();
  }

  /** The attributes that the writer added to the manifest. */
  public Map<String, Object> attributes() {
    return Collections.unmodifiableMap(manifest.attributes());
  }

  /** The names of all files except the manifest. */
  public List<String> files() {
    return manifest.files().stream().map(Manifest.FileEntry::name).toList();
  }

  /** Whether it holds several models, in the files of a {@link CompositeFormat}. */
  public boolean isComposite() {
    return manifest.schema() == Manifest.COMPOSITE;
  }

  /** Refuses a checkpoint that {@link #isComposite}. */
  public void requireOneModel() throws IOException {
    if (isComposite()) {
      throw CompositeFormat.of(this).notOneModel(this);
    }
  }

  /**
   * Fills a vector with the model's parameters.
   *
   * @param names maps tensor names of the layout to those in the file, as when it was written
   * @throws CheckpointException if its tensors do not match the layout
   */
  public void readModel(Layout layout, FlatVector parameters, UnaryOperator<String> names)
      throws IOException {
    try (WeightFiles files = openModel()) {
      files.readInto(layout, parameters, names);
    }
  }

  /** Opens the files with the model's parameters; the caller closes them. */
  public WeightFiles openModel() throws IOException {
    requireOneModel();
    return WeightFiles.open(folder);
  }

  /** Fills a vector of the training state; a {@link CheckpointException} if none matches. */
  public void readVector(String name, Layout layout, FlatVector vector) throws IOException {
    try (SafetensorsFile file = SafetensorsFile.open(folder.resolve(Checkpoint.STATE))) {
      file.readInto(layout, vector, Checkpoint.stateNames(name));
    }
  }

  /** The contents of a file; a {@link CheckpointException} if the checkpoint lacks it. */
  public byte[] file(String name) throws IOException {
    if (!files().contains(name)) {
      throw new CheckpointException(
          folder + ": no file " + name + " (expected one of " + files() + ")");
    }
    return Files.readAllBytes(folder.resolve(name));
  }
}
