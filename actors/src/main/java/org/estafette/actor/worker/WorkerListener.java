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
  /** Ignores everything. */
  WorkerListener NONE = new WorkerListener() {};

  /** What a worker is doing. */
  enum Phase {
    /** It loads the model, or waits for its training process. */
    LOADING,
    /** It looks for the run's actor, or waits to be registered. */
    CONNECTING,
    /** It is registered, and waits for the parameters and its first round. */
    AWAITING_MODEL,
    /** It takes local steps. */
    TRAINING,
    /** It has finished a round, and waits for the server's answer. */
    AWAITING_SERVER,
    /** It has finished a round, and waits for its neighbours' models. */
    AWAITING_NEIGHBOURS,
    /** The run has no round for it at present. */
    IDLE,
    /** The run is paused. */
    PAUSED,
    /** Its actor has stopped. */
    ENDED
  }

  /**
   * The run has registered a worker, for the first time or again.
   *
   * @param run its name, or its number until the coordinator has told that
   * @param route as in {@link org.estafette.actor.protocol.NodeFacts#route}
   */
  default void joined(String key, String run, PeerId worker, String route) {}

  /**
   * Called after {@link #joined}. The facts describe the run's strategy, as {@code train --verbose}
   * prints them.
   */
  default void methods(Supplier<Map<String, String>> facts) {}

  /** A worker has begun to do something else. */
  default void phase(String key, Phase phase) {}

  /**
   * A worker has taken further steps.
   *
   * @param steps since its last call
   * @param tokens of these steps
   * @param loss mean of the round so far; NaN if unknown
   * @param roundOver whether they end a round
   */
  default void trained(int steps, long tokens, double loss, boolean roundOver) {}

  /** The figures of the node's latest answers, in a run with rewards. */
  default void rewarded(Map<String, Double> figures) {}

  /** The server has answered a worker's push. */
  default void answered(PeerId worker, Outcome outcome) {}

  /** The run goes on without a worker, for this reason; repeated while that lasts. */
  default void unused(PeerId worker, String why) {}

  /** The node hosts a part of the model, and this line says how that goes; empty for none. */
  default void hosting(String state) {}

  /** A worker has sent or received that many further bytes of tensors. */
  default void exchanged(long sent, long received) {}
}
