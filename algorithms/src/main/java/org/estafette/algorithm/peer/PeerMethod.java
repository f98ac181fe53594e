package org.estafette.algorithm.peer;

import java.util.List;
import java.util.Map;
import org.apiguardian.api.API;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.mailbox.Delivery;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;

/**
 * One worker's side of a decentralised method, on vectors only: what to send, what to keep of what
 * is received, and how to average. {@link PeerWorker} handles rounds, waiting and membership.
 *
 * <p>A round consists of local steps, reported through {@link #trained}, and one or more exchanges.
 * In an exchange the worker {@linkplain #compose composes} each part for each neighbour,
 * {@linkplain #receive receives} the neighbours' parts in any order, possibly incomplete, and
 * {@linkplain #average averages}. What {@code compose} writes depends only on what was received
 * before this exchange.
 *
 * <p>All vectors have the model's length and the same precision, float32 or float64. No vectors are
 * allocated per round.
 *
 * <p>A worker that is leaving, or has no steps left, gets rounds with a pseudo-gradient of zero.
 */
@API(status = API.Status.STABLE)
public interface PeerMethod extends AutoCloseable {
  /**
   * Sets the worker's neighbourhood for the next exchanges: at the start, after a change of the
   * live set (with a higher {@code generation}), and before each exchange of a time-varying graph
   * (same generation). With a higher generation, drop what is held from the former graph if its
   * mass would otherwise count twice.
   */
  void rewire(Neighbourhood around, long generation);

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
   * Whether to accept a message that is too late for its round if it replaces an older one of the
   * same neighbour and part; for conflatable messages only.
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

  /** Whether all neighbours receive the same vector, which is then composed only once. */
  boolean alike();

  /**
   * Whether a newer message replaces earlier ones; otherwise each counts exactly once. This applies
   * to all parts of an exchange: if one may not be replaced, such as the tracker in gradient
   * tracking, return false.
   */
  boolean conflatable();

  /** The mailbox delivery that a worker at this pace needs. */
  default Delivery delivery(PeerPlan.Pace pace) {
    return pace != PeerPlan.Pace.ASYNCHRONOUS
        ? Delivery.ROUNDS
        : conflatable() ? Delivery.NEWEST : Delivery.EACH;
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
   * Called after the local steps of a round.
   *
   * @param x parameters when they began (the method's own x, not the training point)
   * @param delta Δ: training point minus parameters after the local steps; the method may overwrite
   *     it
   * @param rate sum of the steps' learning rates
   */
  void trained(FlatVector x, FlatVector delta, double rate);

  /**
   * Writes the message for {@code to}. In synchronous rounds, called right after the local steps,
   * before anything of this exchange is received; in overlapped rounds and with asynchronous
   * workers, after {@link #average}. Called again for the same local steps if the graph changed
   * while the worker waited.
   *
   * @param to a neighbour; any of them if all receive the same
   * @return the message's mass
   */
  double compose(PeerId to, int part, FlatVector into);

  /**
   * Number of leading elements that are used in the message that was composed last; only these are
   * sent. By default all.
   */
  default long numbers() {
    return Long.MAX_VALUE;
  }

  /**
   * Receives a neighbour's message of this exchange, or of any exchange with asynchronous workers.
   * The method takes over the lease.
   */
  void receive(PeerId from, int part, double mass, Lease values);

  /**
   * Ends the exchange: x ← the average of what was received. How missing neighbours are treated
   * depends on the method.
   *
   * @return whether to do another exchange in this round
   */
  boolean average(FlatVector x);

  /**
   * Weight of the latest {@link #average}: the number of workers in a relayed sum, the push-sum
   * weight, or 1.
   */
  default double mass() {
    return 1;
  }

  /**
   * Root mean square distance between the worker's vector and its neighbours' in the latest
   * exchange; NaN if none was received.
   */
  double spread();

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
  void close();
}
