package org.estafette.lab.history.peer;

import org.estafette.algorithm.peer.relay.Fill;

/** A property that a method maintains across all workers, however it is implemented. */
public sealed interface Invariant {
  /**
   * Sums of models are relayed.
   *
   * @param fill the substitute for models that have not arrived
   */
  record RelayedModels(Fill fill) implements Invariant {}

  /** Sums of pseudo-gradients are relayed, each of which counts once. */
  record RelayedGradients() implements Invariant {}

  /**
   * Mass (x, w) is kept or given away.
   *
   * @param weighted whether a step in z is multiplied by w when applied to x
   * @param cumulative whether a message is the sum of everything sent so far over its edge
   */
  record PushSum(boolean weighted, boolean cumulative) implements Invariant {}

  /**
   * Rounds in which all models are mixed by doubly stochastic weights.
   *
   * @param corrected whether corrections that sum to 0 are added: D² and gradient tracking
   * @param tracked whether part 1 of each exchange is a tracker
   */
  record Mixing(boolean corrected, boolean tracked) implements Invariant {}

  /** Pairwise averaging: one worker adds what the other subtracts. */
  record Pairs() implements Invariant {}

  /** No observable invariant, as with asynchronous mixing. */
  record None() implements Invariant {}
}
