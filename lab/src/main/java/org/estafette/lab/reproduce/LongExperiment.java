package org.estafette.lab.reproduce;

import java.nio.file.Path;
import org.estafette.lab.experiment.Experiment;

/** An experiment whose runs take so long that it can go on from those that it has finished. */
public interface LongExperiment extends Experiment {
  /** The same experiment, which keeps finished runs in that folder. */
  Experiment keepingRunsIn(Path folder);
}
