package org.estafette.algorithm.peer.relay;

/**
 * The substitute in RelaySGD's average for the n − Q models that have not arrived: in the first
 * rounds, and after a lost message. Without loss the forms differ in the first rounds only.
 */
public enum Fill {
  /**
   * A lost message is replaced by the last one of its edge, sum and count; if there was none, by
   * the worker's half step. The only form in which a lost message has no lasting effect, and the
   * one for asynchronous workers.
   */
  HOLD,
  /** The worker's half step h_i: Algorithm 1 of the paper. A lost message is deleted. */
  HALF,
  /**
   * The parameters at the start: the authors' deep-learning code. Lost messages pull the model back
   * to them.
   */
  START,
  /** The model averaged in the previous round: the authors' experiment on unreliable networks. */
  PREVIOUS,
  /** Nothing: the sum is divided by Q instead of n. */
  COUNT
}
