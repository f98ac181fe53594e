package org.estafette.simulation.experiment.compression;

import org.estafette.simulation.experiment.MethodClaims;

/** What is claimed of a compression method. */
public interface CompressionClaims extends MethodClaims {}
