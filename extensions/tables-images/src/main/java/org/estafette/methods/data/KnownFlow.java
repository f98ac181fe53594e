package org.estafette.methods.data;

import org.estafette.algorithm.data.Dataset;
import org.estafette.methods.flow.Flow;

/** A dataset that brings its own flow, so that latent perturbations need no file. */
public interface KnownFlow extends Dataset {
  /** The map from its rows to the latent vectors that they were made from. */
  Flow flow();
}
