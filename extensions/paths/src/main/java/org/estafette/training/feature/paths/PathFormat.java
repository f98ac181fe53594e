package org.estafette.training.feature.paths;

import com.google.auto.service.AutoService;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.estafette.algorithm.path.ModuleStore;
import org.estafette.algorithm.path.PathShape;
import org.estafette.format.safetensors.SafetensorsFile;
import org.estafette.format.safetensors.StoredTensor;
import org.estafette.notice.Texts;
import org.estafette.training.checkpoint.CheckpointException;
import org.estafette.training.checkpoint.CompositeFormat;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.config.setting.ConfigException;

/** Tells the user about a checkpoint with paths. */
@AutoService(CompositeFormat.class)
public final class PathFormat implements CompositeFormat {
  /** The end of the message that refuses to resume a run with other paths. */
  static final String SAME_PATHS =
      " (expected the paths.modules that the run began with); to change them, start a new run with"
          + " --model";

  @Override
  public boolean reads(StoredCheckpoint checkpoint) {
    return ModuleFiles.areIn(checkpoint);
  }

  @Override
  public List<String> describe(StoredCheckpoint checkpoint) throws IOException {
    ModuleFiles modules = ModuleFiles.of(checkpoint);
    PathShape shape = modules.shape();
    List<String> lines = new ArrayList<>();
    long total = 0;
    for (int module = 0; module < shape.modules(); module++) {
      try (SafetensorsFile file = modules.open(module, ModuleStore.PARAMETERS)) {
        long size = file.tensors().stream().mapToLong(StoredTensor::size).sum();
        total += size;
        lines.add(
            Texts.format(
                "module %s  version %d, %,d parameters",
                shape.name(module), modules.version(module), size));
      }
    }
    for (int number = 0; number < shape.paths(); number++) {
      StringJoiner names = new StringJoiner(", ");
      for (int level = 0; level < shape.levels(); level++) {
        names.add(shape.name(shape.module(number, level)));
      }
      lines.add("path " + number + "      modules " + names);
    }
    lines.add(Texts.format("%,d parameters", total));
    return lines;
  }

  @Override
  public ConfigException notOneModel(StoredCheckpoint checkpoint) throws IOException {
    int paths = ModuleFiles.of(checkpoint).shape().paths();
    return ConfigException.formatted(
        "%s has %s paths, and other programs and runs take a single model; write one with:"
            + " estafette checkpoint export %s TARGET --path P (P from 0 to %s; `generate`"
            + " shows the path of a prompt)",
        checkpoint.folder(), paths, checkpoint.folder(), paths - 1);
  }

  @Override
  public CheckpointException notOfRun(StoredCheckpoint checkpoint) {
    return new CheckpointException(
        checkpoint.folder() + " has paths, and the run has none" + SAME_PATHS);
  }
}
