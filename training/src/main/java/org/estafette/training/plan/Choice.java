package org.estafette.training.plan;

/** An answer to a {@link Question}, or a {@link Refinement} of the answers. */
public interface Choice {
  /** What it needs and offers. */
  Terms terms();
}
