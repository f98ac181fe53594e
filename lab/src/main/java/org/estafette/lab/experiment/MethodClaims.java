package org.estafette.lab.experiment;

import java.util.List;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult.Claim;

/**
 * What is claimed of one method, and how that is measured. Each {@link ClaimsExperiment} has an
 * interface of its own that extends this one, and finds the classes that are annotated
 * {@code @AutoService} with it.
 */
public interface MethodClaims {
  /** The method, as the table names it. */
  String method();

  /** Measures the claims; takes a few seconds. */
  List<Claim> measure(Effort effort);
}
