package org.estafette.actor.worker;

import java.util.Map;
import java.util.function.Supplier;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.PeerId;

/**
 * Follows the workers of a node, for display. Their actors call it, so it must be thread-safe and
 * quick. A worker is named by its key.
 */
public interface WorkerListener {
  WorkerListener NONE = new WorkerListener() {};

  /** What a worker is doing. */
  enum Phase {
    /** The worker loads the model, or waits for its training process. */
    LOADING,
    CONNECTING,
    /** The worker is registered, and waits for the parameters and its first round. */
    AWAITING_MODEL,
    TRAINING,
    AWAITING_SERVER,
    AWAITING_NEIGHBOURS,
    /** The run has no round for the worker at present. */
    IDLE,
    PAUSED,
    ENDED
  }

  /**
   * The run has registered a worker, for the first time or again.
   *
   * @param run the run's name, or its number until the name is known
   * @param route as in {@link org.estafette.actor.protocol.NodeFacts#route}
   */
  default void joined(String key, String run, PeerId worker, String route) {}

  /**
   * Called after {@link #joined}. The facts describe the run's strategy, as {@code train --verbose}
   * prints them.
   */
  default void methods(Supplier<Map<String, String>> facts) {}

  default void phase(String key, Phase phase) {}

  /**
   * A worker has taken further steps and tokens since the last call.
   *
   * @param loss mean of the round so far; NaN if unknown
   */
  default void trained(int steps, long tokens, double loss, boolean roundOver) {}

  /** The figures of the node's latest answers, in a run with rewards. */
  default void rewarded(Map<String, Double> figures) {}

  /** The server has answered a worker's push. */
  default void answered(PeerId worker, Outcome outcome) {}

  /** The run goes on without a worker, for this reason; repeated while that lasts. */
  default void unused(PeerId worker, String why) {}

  /** Shows the state of the part of the model that this node hosts; empty if it hosts none. */
  default void hosting(String state) {}

  /** A worker has sent or received that many further bytes of tensors. */
  default void exchanged(long sent, long received) {}
}
