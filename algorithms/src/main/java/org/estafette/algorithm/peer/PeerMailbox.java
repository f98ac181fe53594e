package org.estafette.algorithm.peer;

import java.util.List;
import java.util.function.ToDoubleFunction;
import org.apiguardian.api.API;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.mailbox.Mailbox;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;

/**
 * The {@link Mailbox} of a worker without a server. Every worker has one, and a model of its own.
 *
 * <p>A round opens with the worker's own update, whose values are Δ. The neighbours' updates of
 * that round follow, and hold whatever their mailboxes have {@linkplain #passOn passed on}. One
 * that has missed its round comes at once, with a staleness above 0. The round ends when the
 * mailbox answers its own worker, which then trains from the model. What still waits is refused.
 *
 * <p>Neighbours are {@link Context#expected} until their updates arrive or the run's timeout ends.
 * Asynchronous workers expect nobody. Checkpoints hold the mean of the models, and no vector of a
 * mailbox.
 */
@API(status = API.Status.STABLE)
public non-sealed interface PeerMailbox extends Mailbox, PeerAlgorithm {
  /** Takes the worker's own update or a neighbour's, which now waits. */
  void receive(Arrival update, Peers run);

  /**
   * Passes this round's vectors to the neighbours: in synchronous rounds after the worker's own
   * update, otherwise after the answer. It is called again if the graph changes in between.
   */
  void passOn(Peers run);

  /** Lets the mailbox act without a new update. While a round is open, it follows every event. */
  default void wake(Peers run) {}

  /** Ends a round in which nobody is expected and no deadline is set, with the own update alone. */
  default void drain(Peers run) {
    for (Arrival update : run.waiting()) {
      if (update.sender().equals(run.self())) {
        run.apply(update, update.weight());
      }
    }
    run.answer(run.self());
  }

  @Override
  default void receive(Arrival update, Context run) {
    receive(update, (Peers) run);
  }

  @Override
  default void wake(Context run) {
    wake((Peers) run);
  }

  @Override
  default void drain(Context run) {
    drain((Peers) run);
  }

  @Override
  default boolean takesLate() {
    return true;
  }

  /**
   * The run as one worker sees it. Its version counts that worker's rounds, and the mailbox may
   * change its model directly. There is no outer rule, so {@code apply} subtracts from the model.
   */
  interface Peers extends Context {
    /** The worker's neighbours and their mixing weights. */
    Neighbourhood neighbours();

    default PeerId self() {
      return neighbours().self();
    }

    /** The sum of the learning rates in the worker's own update. */
    double rate();

    /** Counts an update as applied, and hands its values to the mailbox, which closes them. */
    Lease take(Arrival update);

    /** Sends these neighbours a copy of a vector, which arrives with that weight. */
    default void pass(List<PeerId> to, FlatVector values, double weight) {
      pass(
          to,
          0,
          into -> {
            into.copyFrom(values);
            return weight;
          });
    }

    /**
     * Sends these neighbours one of the {@link PeerAlgorithm#parts} without a copy.
     *
     * @param message writes the vector that is sent, and returns its weight
     */
    void pass(List<PeerId> to, int part, ToDoubleFunction<FlatVector> message);

    /** In place of an answer, begins another exchange within the same synchronous round. */
    void exchangeAgain();
  }
}
