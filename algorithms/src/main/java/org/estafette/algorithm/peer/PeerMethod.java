package org.estafette.algorithm.peer;

import org.apiguardian.api.API;
import org.estafette.algorithm.PeerId;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;

/**
 * One worker's side of a decentralised method, on vectors only: what to send, what to keep of what
 * is received, and how to average. It runs in a {@link PeerMailbox} that waits for all neighbours.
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
public non-sealed interface PeerMethod extends PeerAlgorithm {
  /** Whether all neighbours receive the same vector, which is then composed only once. */
  boolean alike();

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
}
