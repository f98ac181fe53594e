package org.estafette.actor.gateway;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import java.util.function.BiConsumer;
import org.estafette.actor.protocol.WorkerMessage;
import org.jspecify.annotations.Nullable;

/**
 * The actor that stands for a guest's worker in the cluster. The run's actor and other workers
 * treat it like any worker: it passes their messages on, and it stops when the worker is gone.
 */
final class StandIn {
  private final String key;
  private final ActorRef<WorkerMessage> actor;
  private volatile @Nullable Sender registered;
  private volatile BiConsumer<StandIn, WorkerMessage> forward;

  StandIn(
      ActorSystem<?> system, String name, String key, BiConsumer<StandIn, WorkerMessage> forward) {
    this.key = key;
    this.forward = forward;
    Behavior<WorkerMessage> behavior =
        Behaviors.receiveMessage(message -> {
          if (message instanceof WorkerMessage.Stop) {
            // The run remembers stopped actors, which must not keep a whole link alive.
            this.forward = (_, _) -> {};
            return Behaviors.stopped();
          }
          this.forward.accept(this, message);
          return Behaviors.same();
        });
    // Unlike the guardian's children, these can be started from the thread of a socket.
    this.actor = system.systemActorOf(behavior, name, Props.empty());
  }

  String key() {
    return key;
  }

  ActorRef<WorkerMessage> actor() {
    return actor;
  }

  /** The worker's slot and newest incarnation; null unless the run has registered it. */
  @Nullable Sender registered() {
    return registered;
  }

  void registered(@Nullable Sender as) {
    registered = as;
  }

  /** Whether the worker may speak as that sender: a later incarnation could be another node's. */
  boolean is(Sender sender) {
    Sender own = registered;
    return own != null && own.slot() == sender.slot() && sender.incarnation() <= own.incarnation();
  }

  void stop() {
    actor.tell(new WorkerMessage.Stop());
  }
}
