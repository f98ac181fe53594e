package org.estafette.actor.server;

import akka.actor.Cancellable;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.protocol.ModelPurpose;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.server.ServerState;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/**
 * Sends the run's model to the users' scripts, for the code after their loops. Used by the actor's
 * thread.
 */
final class ModelHandover {
  /** Time allowed for the transfer, in multiples of the worker timeout. */
  private static final int TIMEOUTS = 10;

  private final ActorContext<ServerMessage> context;
  private final RunActor.Setup setup;
  private final ModelStates model;
  private final Set<RegisteredWorker> unconfirmed = new HashSet<>();
  private long sequence;
  private @Nullable Cancellable timeout;

  ModelHandover(ActorContext<ServerMessage> context, RunActor.Setup setup, ModelStates model) {
    this.context = context;
    this.setup = setup;
    this.model = model;
  }

  /** Sends the model to each worker; an earlier transfer is no longer awaited. */
  void send(ServerState state, Collection<RegisteredWorker> to, ModelPurpose purpose) {
    close();
    if (to.isEmpty()) {
      return;
    }
    long id = ++sequence;
    ActorRef<ServerMessage> self = context.getSelf();
    Duration limit = setup.config().workers().timeout().multipliedBy(TIMEOUTS);
    timeout = context.scheduleOnce(limit, self, new ServerMessage.HandoverOverdue(id));
    try (Lease parameters =
        model.hold(Objects.requireNonNull(state.vectors().get(ServerState.PARAMETERS)))) {
      for (RegisteredWorker worker : to) {
        unconfirmed.add(worker);
        setup.sendModel(
            worker,
            id,
            parameters.retain(),
            purpose,
            why -> self.tell(new ServerMessage.HandoverFailed(id, worker.id().slot(), why)));
      }
    }
  }

  void received(ServerMessage.ModelReceived m) {
    if (m.id() == sequence) {
      unconfirmed.removeIf(w -> w.id().slot() == m.slot());
    }
  }

  /** Stops waiting for the worker that the model could not be sent to, and returns it. */
  Collection<RegisteredWorker> failed(ServerMessage.HandoverFailed m) {
    return giveUp(m.id(), m.slot(), m.reason());
  }

  /** Stops waiting for the workers that have not confirmed the model in time, and returns them. */
  Collection<RegisteredWorker> overdue(ServerMessage.HandoverOverdue m) {
    return giveUp(m.id(), -1, "no confirmation came");
  }

  /** Stops waiting for the worker in that slot, or for all if it is negative. */
  private Collection<RegisteredWorker> giveUp(long id, int slot, String why) {
    Set<RegisteredWorker> lost = new HashSet<>(unconfirmed);
    lost.removeIf(w -> id != sequence || (slot >= 0 && w.id().slot() != slot));
    unconfirmed.removeAll(lost);
    lost.forEach(w -> context.getLog().error("the run's model did not reach {}: {}", w.id(), why));
    return lost;
  }

  void gone(RegisteredWorker worker) {
    unconfirmed.remove(worker);
  }

  List<PeerId> unconfirmed() {
    return unconfirmed.stream().map(RegisteredWorker::id).toList();
  }

  boolean inProgress() {
    return !unconfirmed.isEmpty();
  }

  void close() {
    unconfirmed.clear();
    if (timeout != null) {
      timeout.cancel();
    }
  }
}
