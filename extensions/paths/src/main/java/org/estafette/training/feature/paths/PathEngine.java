package org.estafette.training.feature.paths;

import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.path.modules.PathTrainer;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.training.engine.JavaEngine;
import org.jspecify.annotations.Nullable;

/** The built-in engine for workers that change from one path to another. */
public final class PathEngine extends JavaEngine {
  public PathEngine(Setup setup) {
    super(setup);
  }

  @Override
  public LocalTrainer newTrainer(int index, @Nullable PushEncoder encoder) {
    return new PathTrainer(newDeviceTrainer(index, encoder));
  }
}
