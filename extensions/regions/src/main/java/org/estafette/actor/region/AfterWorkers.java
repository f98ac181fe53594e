package org.estafette.actor.region;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.Behaviors;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.estafette.actor.protocol.WorkerMessage;

/**
 * Stops a region's server when the workers of its node have ended, and no sooner: they need it for
 * their last rounds. If the server ends first, it stops them, so that the node reports why.
 */
public final class AfterWorkers {
  private AfterWorkers() {}

  public static Behavior<Void> stop(
      List<ActorRef<WorkerMessage>> workers, ActorRef<WorkerMessage> server) {
    return Behaviors.setup(context -> {
      Set<ActorRef<?>> running = new HashSet<>(workers);
      workers.forEach(context::watch);
      context.watch(server);
      return Behaviors.receive(Void.class)
          .onSignal(
              Terminated.class,
              ended -> {
                if (!running.remove(ended.getRef())) {
                  workers.forEach(worker -> worker.tell(new WorkerMessage.Stop()));
                  return Behaviors.stopped();
                }
                if (!running.isEmpty()) {
                  return Behaviors.same();
                }
                server.tell(new WorkerMessage.Stop());
                return Behaviors.stopped();
              })
          .build();
    });
  }
}
