package org.estafette.lab.experiment.optimizer;

import org.estafette.lab.experiment.MethodClaims;

/** What is claimed of an optimizer, a schedule or a source of gradients. */
public interface OptimizerClaims extends MethodClaims {}
