package org.estafette.algorithm.wrong;

import org.estafette.format.safetensors.Dtype;

/** Breaks a rule on purpose. */
record KnowsFormats(Dtype dtype) {}
