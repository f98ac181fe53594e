package org.estafette.training.feature.paths;

import java.io.IOException;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.UnaryOperator;
import org.estafette.algorithm.ModelState;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.RoutedValidation;
import org.estafette.algorithm.path.Modules;
import org.estafette.algorithm.path.PathScores;
import org.estafette.algorithm.train.Measurement;
import org.estafette.algorithm.train.Scorer;
import org.estafette.memory.Float32Vector;
import org.estafette.training.checkpoint.CheckpointException;
import org.estafette.training.checkpoint.CompositeWriter;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.exchange.CompositeModel;

/** Saves the modules of a run, and has each validation sample scored by its own path. */
record PathComposite(ConfiguredPaths paths, Dataset data) implements CompositeModel {
  @Override
  public CompositeWriter writer(ModelState state) {
    return out -> ModuleFiles.write((Modules) state, paths.router(), out);
  }

  @Override
  public Modules read(StoredCheckpoint checkpoint, UnaryOperator<String> names) throws IOException {
    if (!ModuleFiles.areIn(checkpoint)) {
      throw new CheckpointException(checkpoint.folder() + " has no paths" + PathFormat.SAME_PATHS);
    }
    ModuleFiles files = ModuleFiles.of(checkpoint);
    Modules modules = files.modules(paths.plan(), names);
    if (!files.router().encode().equals(paths.router().encode())) {
      throw new CheckpointException(
          checkpoint.folder()
              + " was trained with another router, so its paths would get other documents"
              + " (expected the paths.router that the run began with)");
    }
    return modules;
  }

  @Override
  public void parametersFor(int[] prompt, ModelState state, Float32Vector into) {
    ((Modules) state).readPath(paths.router().route(prompt), into);
  }

  @Override
  public List<Measurement> measure(
      ModelState state,
      Scorer scorer,
      Batch batch,
      Float32Vector parameters,
      Runnable load,
      int from,
      int to) {
    IntConsumer loadPath =
        path -> {
          ((Modules) state).readPath(path, parameters);
          load.run();
        };
    RoutedValidation routed = (RoutedValidation) data;
    int count = paths.plan().shape().paths();
    return PathScores.measure(scorer, routed, (Batch.Tokens) batch, count, loadPath, from, to)
        .ofBatches();
  }
}
