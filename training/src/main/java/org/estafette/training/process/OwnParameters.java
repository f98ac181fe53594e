package org.estafette.training.process;

import java.util.Optional;
import org.estafette.algorithm.server.InitialParameters;
import org.estafette.memory.Float32Vector;
import org.estafette.training.checkpoint.VectorDigests;
import org.jspecify.annotations.Nullable;

/** The parameters that a script has made itself, until a round overwrites them. Thread-safe. */
final class OwnParameters {
  private @Nullable Float32Vector shared;

  /** They are in this vector of the process. */
  synchronized InitialParameters areIn(Float32Vector vector) {
    shared = vector;
    return InitialParameters.ofScript(this::copy, this::digest);
  }

  /** Their vector is about to be overwritten or unmapped. */
  synchronized void forget() {
    shared = null;
  }

  private synchronized Optional<Float32Vector> copy() {
    if (shared == null) {
      return Optional.empty();
    }
    Float32Vector copy = Float32Vector.allocate(shared.length());
    copy.copyFrom(shared);
    return Optional.of(copy);
  }

  private synchronized String digest() {
    return shared == null ? "" : VectorDigests.of(shared);
  }
}
