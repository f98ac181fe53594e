package org.estafette.lab.reproduce;

import java.nio.file.Path;
import org.estafette.lab.experiment.Experiment;
import org.estafette.lab.experiment.ExperimentResult;
import org.jspecify.annotations.Nullable;

/**
 * An experiment whose machines have one line each.
 *
 * @param text file, folder or zip; empty for the JDK's sources
 * @param folder keeps finished runs; null to keep none
 */
record LinkExperiment(
    String name, String about, String text, @Nullable Path folder, Measurement measurement)
    implements LongExperiment {

  interface Measurement {
    ExperimentResult of(LinkRuns runs, Effort effort, Progress progress);
  }

  @Override
  public Experiment keepingRunsIn(Path other) {
    return new LinkExperiment(name, about, text, other, measurement);
  }

  @Override
  public ExperimentResult run(Effort effort, Progress progress) {
    try (LinkRuns runs = new LinkRuns(text, effort, progress, folder)) {
      return measurement.of(runs, effort, progress);
    }
  }
}
