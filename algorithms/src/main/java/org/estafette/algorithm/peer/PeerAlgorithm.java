package org.estafette.algorithm.peer;

import java.util.List;
import java.util.Map;
import org.apiguardian.api.API;
import org.estafette.algorithm.PeerId;
import org.estafette.memory.FlatVector;

/**
 * The part of a decentralised method that does not handle updates: what a {@link PeerWorker} tells
 * it and asks it. The defaults suit a method that exchanges whole models once a round.
 */
@API(status = API.Status.STABLE)
public sealed interface PeerAlgorithm extends AutoCloseable permits PeerMailbox, PeerMethod {
  /**
   * Sets the worker's neighbourhood for the next exchanges: at the start, after a change of the
   * live set (with a higher {@code generation}), and before each exchange of a time-varying graph
   * (same generation). With a higher generation, drop what is held from the former graph if its
   * mass would otherwise count twice.
   */
  default void rewire(Neighbourhood around, long generation) {}

  /** Number of vectors sent to each neighbour in an exchange. */
  default int parts() {
    return 1;
  }

  /**
   * Whether to send a message before the first local steps of a graph's generation. In overlapped
   * rounds, the first average can then use the neighbours' initial parameters; otherwise it uses
   * only the worker's own.
   */
  default boolean greets() {
    return false;
  }

  /**
   * Whether to accept a message that is too late for its round, unless a newer one of the same
   * neighbour and part has been used.
   */
  default boolean takesLate() {
    return false;
  }

  /**
   * Sets the initial parameters: at the start and after joining; only {@link #rewire} is called
   * earlier. Copy them if they are needed later.
   */
  default void begin(FlatVector x) {}

  /**
   * Whether the worker and that neighbour exchange messages in the next exchange. Called before
   * each exchange; both ends must return the same. True for all neighbours in the first exchange of
   * a round; a method that averages several times per round may stop with some neighbours earlier
   * than with others.
   */
  default boolean exchangesWith(PeerId neighbour) {
    return true;
  }

  /**
   * Whether x changes only in the last exchange of a round, which can then begin anew in a new
   * graph.
   */
  default boolean averagesOnce() {
    return false;
  }

  /**
   * Whether a newer message replaces earlier ones; otherwise each counts exactly once. This applies
   * to all parts of an exchange: if one may not be replaced, such as the tracker in gradient
   * tracking, return false.
   */
  default boolean conflatable() {
    return true;
  }

  /**
   * The inner optimizer's moments for the next local steps, if the method exchanges momentum; empty
   * if the inner optimizer keeps its own.
   */
  default List<FlatVector> moments() {
    return List.of();
  }

  /**
   * The point at which local steps start: for most methods the parameters, for push-sum the
   * de-biased z = x/w. Read right before the local steps; the pseudo-gradient is measured from it.
   */
  default FlatVector trainingPoint(FlatVector x) {
    return x;
  }

  /**
   * Number of leading elements that are used in the message that was written last; only these are
   * sent. By default all.
   */
  default long numbers() {
    return Long.MAX_VALUE;
  }

  /**
   * Weight of the latest average: the number of workers in a relayed sum, the push-sum weight, or
   * 1.
   */
  default double mass() {
    return 1;
  }

  /**
   * Root mean square distance between the worker's vector and its neighbours' in the latest
   * exchange; NaN if none was received.
   */
  default double spread() {
    return Double.NaN;
  }

  /**
   * Internal vectors by name, for comparison with a reference implementation; not copied.
   * Checkpoints do not hold them. Empty by default.
   */
  default Map<String, FlatVector> state() {
    return Map.of();
  }

  /**
   * How many vectors of the model's length it allocates with that many neighbours, for the estimate
   * of memory. By default those of its {@link #state}.
   */
  default int vectors(int neighbours) {
    return state().size();
  }

  /** Releases the leases it holds. */
  @Override
  default void close() {}
}
