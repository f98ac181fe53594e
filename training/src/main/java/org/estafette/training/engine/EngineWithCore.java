package org.estafette.training.engine;

import org.estafette.algorithm.model.Core;
import org.estafette.algorithm.train.DeviceValidator;

/** An engine whose model has a smaller one inside. */
public interface EngineWithCore extends Engine {
  /** Where the core's parameters lie among those that the run trains. */
  Core slices();

  /** A new scorer of the core, which takes the core's parameters. */
  DeviceValidator newCoreScorer();
}
