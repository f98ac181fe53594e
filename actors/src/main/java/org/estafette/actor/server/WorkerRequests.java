package org.estafette.actor.server;

import akka.actor.Cancellable;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.protocol.ModelPurpose;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.ServerMessage.Evaluated;
import org.estafette.memory.Lease;
import org.estafette.training.monitor.WorkerMachines;
import org.estafette.training.record.NumberFormats;
import org.jspecify.annotations.Nullable;

/**
 * The requests of a run that cannot evaluate its model itself, one at a time. Each ends with the
 * worker's answer, a timeout, or the worker's departure. Used by the actor's thread.
 */
final class WorkerRequests implements AutoCloseable {
  /** Time allowed for an answer, in multiples of the worker timeout. */
  private static final int TIMEOUTS = 10;

  private final ActorContext<ServerMessage> context;
  private final RunActor.Setup setup;
  private final Duration timeout;
  private @Nullable Request request;
  private long lastId;

  private record Request(
      long id,
      RegisteredWorker asked,
      Duration limit,
      Consumer<@Nullable Evaluated> then,
      Cancellable timeout) {}

  WorkerRequests(ActorContext<ServerMessage> context, RunActor.Setup setup) {
    this.context = context;
    this.setup = setup;
    this.timeout = setup.config().workers().timeout().multipliedBy(TIMEOUTS);
  }

  /**
   * Begins to wait for an answer, and returns the id with which to ask for it.
   *
   * @param extra is added to the usual timeout
   * @param then receives the answer, or null if the worker has left
   */
  long await(RegisteredWorker worker, Duration extra, Consumer<@Nullable Evaluated> then) {
    long id = ++lastId;
    Duration limit = timeout.plus(extra);
    Evaluated none =
        failed(worker, id, "no answer within " + NumberFormats.duration(limit.toSeconds()));
    request =
        new Request(id, worker, limit, then, context.scheduleOnce(limit, context.getSelf(), none));
    return id;
  }

  /** Asks by sending a model; takes over the lease. */
  void send(RegisteredWorker worker, long id, Lease parameters, ModelPurpose purpose) {
    ActorRef<ServerMessage> self = context.getSelf();
    setup.sendModel(
        worker, id, parameters, purpose, why -> self.tell(failed(worker, id, "not sent: " + why)));
  }

  private static Evaluated failed(RegisteredWorker worker, long id, String why) {
    return Evaluated.failed(worker.id().slot(), worker.incarnation(), id, why);
  }

  long lastId() {
    return lastId;
  }

  /** Whose answer is due, to follow "waiting for"; empty if none is. */
  String awaited(WorkerMachines machines) {
    Request r = request;
    return r == null
        ? ""
        : machines.names(List.of(r.asked().id()))
            + ", which validates and has "
            + NumberFormats.duration(r.limit().toSeconds())
            + " for each answer";
  }

  void on(Evaluated m) {
    Request r = request;
    if (r != null && m.id() == r.id() && isFrom(r.asked(), m)) {
      close();
      r.then().accept(m);
    }
  }

  /**
   * Only a scorer's incarnation must match: it may be answering a former server, which used the
   * same ids. A script may have registered anew since it was asked.
   */
  private static boolean isFrom(RegisteredWorker worker, Evaluated m) {
    return m.slot() == worker.id().slot()
        && (m.scored() == null || m.incarnation() == worker.incarnation());
  }

  void left(RegisteredWorker worker) {
    Request r = request;
    if (r != null && r.asked().equals(worker)) {
      close();
      r.then().accept(null);
    }
  }

  @Override
  public void close() {
    if (request != null) {
      request.timeout().cancel();
      request = null;
    }
  }
}
