package org.estafette.training.plan;

/** An answer to a {@link Question}, or a {@link Refinement} of the answers. */
public sealed interface Choice
    permits EngineKind,
        FeedKind,
        Objective,
        SharedModelKind,
        ExchangeKind,
        Round,
        Privacy,
        Refinement {
  /** What it needs and offers. */
  Terms terms();
}
