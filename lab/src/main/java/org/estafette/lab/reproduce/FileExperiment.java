package org.estafette.lab.reproduce;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.function.Function;
import org.estafette.lab.experiment.Experiment;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.Experiment.Progress;
import org.estafette.lab.experiment.ExperimentResult;

/**
 * An experiment whose runs are those of {@code conf/experiments/NAME.conf}.
 *
 * @param text file, folder or zip; empty for the file's own data
 * @param claims makes the runs, and checks what is claimed of them
 */
record FileExperiment(
    String name, String about, String text, Function<FileRuns, ExperimentResult> claims)
    implements Experiment {
  @Override
  public ExperimentResult run(Effort effort, Progress progress) {
    return claims.apply(new FileRuns(name, text, effort, progress));
  }
}
