package org.estafette.training.plan;

import java.util.Optional;

/** An answer to a {@link Question}, or a {@link Refinement} of the answers. */
public interface Choice {
  /** What it needs and offers. */
  Terms terms();

  default boolean offers(Capability capability) {
    return terms().offers().contains(capability);
  }

  /** Whether it rules out steps on parts of a batch. */
  default boolean needsWholeBatches() {
    return false;
  }

  /** Why a run with it counts steps that do not reach its model; empty if all do. */
  default Optional<String> surplusSteps() {
    return Optional.empty();
  }

  /** Whether it is an engine that divides the model over hosts, so that no worker has it whole. */
  default boolean dividesModel() {
    return false;
  }
}
