package org.estafette.actor.worker;

import akka.actor.typed.ActorRef;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.estafette.actor.protocol.WorkerMessage;
import org.jspecify.annotations.Nullable;

/**
 * A queue for messages that own vectors. Akka drops the messages left in the mailbox of a stopped
 * actor, which would leak the vectors; this queue releases them. Filled by any thread, read and
 * closed by the actor.
 */
public final class WorkerInbox {
  private final ActorRef<WorkerMessage> actor;
  private final ConcurrentLinkedQueue<WorkerMessage> waiting = new ConcurrentLinkedQueue<>();
  private volatile boolean closed;

  public WorkerInbox(ActorRef<WorkerMessage> actor) {
    this.actor = actor;
  }

  /** Adds a message, and tells the actor that one is waiting. */
  public void add(WorkerMessage message) {
    waiting.add(message);
    if (closed) {
      discardAll(); // The actor may have closed it just before this message was added.
    }
    actor.tell(new WorkerMessage.Waiting());
  }

  public @Nullable WorkerMessage poll() {
    return waiting.poll();
  }

  /** Releases the vectors of all messages, including later ones. */
  public void close() {
    closed = true;
    discardAll();
  }

  private void discardAll() {
    for (WorkerMessage m = waiting.poll(); m != null; m = waiting.poll()) {
      if (m instanceof WorkerMessage.Arrived arrived) {
        arrived.update().discard();
      } else if (m instanceof WorkerMessage.RoundDone done) {
        done.delta().close();
      }
    }
  }
}
