package org.estafette.lab.experiment;

import java.util.List;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult.Claim;

/** What is claimed of one method, and how that is measured. */
@FunctionalInterface
public interface MethodClaims {

  /** Measures the claims; takes a few seconds. */
  List<Claim> measure(Effort effort);
}
