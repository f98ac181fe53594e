package org.estafette.lab.experiment.compression;

import org.estafette.lab.experiment.MethodClaims;

/** What is claimed of a compression method. */
public interface CompressionClaims extends MethodClaims {}
