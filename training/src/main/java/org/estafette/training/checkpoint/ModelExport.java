package org.estafette.training.checkpoint;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.estafette.format.safetensors.Dtype;
import org.estafette.format.safetensors.SafetensorsWriter;
import org.estafette.memory.Layout;
import org.estafette.memory.StoredMatrix;

/**
 * A model to export as a Hugging Face folder, without training state.
 *
 * @param layout its tensors
 * @param parameters gives their values, one tensor at a time
 * @param copied those that are written as they are stored instead, by name
 * @param names maps tensor names of the layout to those in the files
 * @param config contents of config.json; empty for none
 * @param files further files by name, such as those of the tokenizer
 */
public record ModelExport(
    Layout layout,
    SafetensorsWriter.Values parameters,
    Map<String, StoredMatrix> copied,
    UnaryOperator<String> names,
    Map<String, Object> config,
    Map<String, byte[]> files) {

  /**
   * Writes the folder atomically.
   *
   * @param dtype F32, F16 or BF16
   * @throws CheckpointException if the path already exists
   */
  public void write(Path folder, Dtype dtype) throws IOException {
    write(folder, new WeightWriter(dtype, WeightWriter.DEFAULT_MAX_FILE_BYTES));
  }

  void write(Path folder, WeightWriter weights) throws IOException {
    if (Files.exists(folder, LinkOption.NOFOLLOW_LINKS)) {
      throw new CheckpointException(
          folder + " already exists (expected a new folder); delete it, or choose another name");
    }
    DurableFiles disk = new DurableFiles(CrashPoints.NONE);
    Path target = folder.toAbsolutePath().normalize();
    Path parent = target.getParent();
    if (parent == null) {
      throw new CheckpointException(folder + " is not a valid name for a new folder");
    }
    Files.createDirectories(parent);
    Path temporary = parent.resolve(".writing-" + target.getFileName());
    disk.deleteFolder(temporary);
    disk.makeFolder(temporary);
    try {
      FolderWriter out = new FolderWriter(disk, temporary);
      weights.write(this, out);
      if (!config.isEmpty()) {
        out.json(Checkpoint.CONFIG, config);
      }
      out.files(files);
      disk.forceFolder(temporary);
      disk.rename(temporary, target);
    } catch (IOException | RuntimeException e) {
      disk.deleteFolder(temporary);
      throw e;
    }
  }
}
