package org.estafette.actor.server;

import akka.actor.typed.ActorRef;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.protocol.NodeFacts;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;

/**
 * Keeps a guest from taking the place of another node whose key it knows. The owner's nodes replace
 * whoever has their key. Used by the actor's thread.
 */
final class GuestKeys {
  /** So many worker timeouts are enough for the run to notice that a node has died. */
  private static final int TIMEOUTS = 2;

  private record Holder(RegisteredWorker worker, NodeFacts facts) {}

  private record Wait(ActorRef<WorkerMessage> guest, double since) {}

  private final WorkerRegistry workers;
  private final double patience;
  private final Map<String, Holder> holders = new HashMap<>();
  private final Map<String, Wait> waits = new HashMap<>();

  GuestKeys(WorkerRegistry workers, Duration workerTimeout) {
    this.workers = workers;
    this.patience = TIMEOUTS * workerTimeout.toNanos() / 1e9;
  }

  /** Whether the worker may have its key now. It repeats its registration until it is answered. */
  boolean admits(ServerMessage.Register m, double now) {
    Holder holder = holders.get(m.key());
    if (m.endpoint().guest() == 0
        || holder == null
        || !workers.present().contains(holder.worker())
        || holder.worker().endpoint().equals(m.endpoint())
        || holder.facts().sharesProcessWith(m.facts())) {
      return true;
    }
    Wait wait =
        waits.merge(
            m.key(),
            new Wait(m.worker(), now),
            (old, next) -> old.guest().equals(next.guest()) ? old : next);
    if (now - wait.since() > patience) {
      m.worker().tell(new WorkerMessage.RunOver(WorkerMessage.Replaced.taken(m.key())));
    }
    return false;
  }

  void registered(RegisteredWorker worker, NodeFacts facts) {
    waits.remove(worker.key());
    Holder former = holders.put(worker.key(), new Holder(worker, facts));
    if (former != null
        && former.worker().guest()
        && !former.worker().actor().equals(worker.actor())) {
      // The gateway lets a guest speak for a slot until it is replaced, even after it has left.
      workers.replace(former.worker());
    }
  }
}
