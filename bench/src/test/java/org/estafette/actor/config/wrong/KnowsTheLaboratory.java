package org.estafette.actor.config.wrong;

import org.estafette.actor.lab.soak.SoakVerdict;

/** Configuration that depends on the laboratory, a later package. Never run. */
public final class KnowsTheLaboratory {
  SoakVerdict verdict;
}
