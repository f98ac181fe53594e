package org.estafette.algorithm.server.encoding;

import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Pull;
import org.jspecify.annotations.Nullable;

/**
 * How the tensors of a server's workers travel, which changes no method. By default, every push
 * comes to the server whole, and every answer leaves it at once. {@link DirectRoute} has the
 * members sum their pushes among themselves.
 */
interface Route {
  /** The event as the server is to see it; null if it concerns only the route. */
  default @Nullable Event forServer(Event event, Effects effects) {
    return event;
  }

  /** Takes in a pull, and says whether its worker can exchange with other workers. */
  default boolean pulled(Pull pull) {
    return false;
  }

  /** Whether the worker has offered to exchange with other workers. */
  default boolean hasOffered(PeerId worker) {
    return false;
  }

  default void retain(Set<PeerId> live) {}

  /**
   * The answers of an event that can leave now. The route takes over the others.
   *
   * @param endsRound whether the server has ended a round in this event
   */
  default List<Answer> due(List<Answer> answers, boolean endsRound, double now, Effects effects) {
    return answers;
  }

  /** Continues an exchange after an event, and passes answers that are due to {@code send}. */
  default void advance(double now, Effects effects, Consumer<Answer> send) {}

  /**
   * An answer in the route's own form; null if it is to be the usual difference.
   *
   * @param known the parameters that the worker has
   * @param base the sequence number of the answer that brought those parameters
   * @param woken whether the worker has waited for a round since then
   */
  default @Nullable GlobalModel encode(Answer answer, SentModel known, long base, boolean woken) {
    return null;
  }

  /** Whether the worker pushes to the server, but is answered only when the members are. */
  default boolean awaitsSums(PeerId worker) {
    return false;
  }

  /** Whether a worker without a round still takes part in the others' exchanges. */
  default boolean staysToTheEnd(PeerId worker) {
    return false;
  }

  /** Records the form in which an answer leaves. */
  default void sends(Answer answer, GlobalModel encoded, double now, Effects effects) {}

  /** Sends what must precede any answer to that worker. */
  default void beforeAnswer(PeerId to, Effects effects) {}

  /** Whether accepted pushes have arrived or been given back since the last call. */
  default boolean takeSettled() {
    return false;
  }

  /** Whether an exchange is running, which will change the model without a further push. */
  default boolean isExchanging() {
    return false;
  }

  /** Whether answers still wait for an exchange. */
  default boolean isBusy() {
    return false;
  }

  /** The share of a push and an answer that an exchange puts on the worker's link. */
  default double load(PeerId worker) {
    return 1;
  }

  default List<String> takeNotes() {
    return List.of();
  }

  default void close() {}
}
