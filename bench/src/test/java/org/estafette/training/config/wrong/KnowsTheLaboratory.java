package org.estafette.training.config.wrong;

import org.estafette.lab.soak.SoakVerdict;

/** Configuration that depends on the laboratory, a later module. Never run. */
public final class KnowsTheLaboratory {
  SoakVerdict verdict;
}
