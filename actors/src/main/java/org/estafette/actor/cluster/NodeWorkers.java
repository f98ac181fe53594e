package org.estafette.actor.cluster;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.ActorContext;
import java.util.ArrayList;
import java.util.List;
import org.estafette.actor.protocol.NodeFacts;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.actor.worker.WorkerSetup;
import org.estafette.actor.worker.WorkerSpawner;
import org.jspecify.annotations.Nullable;

/** The workers of a node that has joined a run, as children of one actor. Used by that actor. */
final class NodeWorkers {
  private final List<ActorRef<WorkerMessage>> workers = new ArrayList<>();
  private int running;
  private @Nullable Throwable failure;

  /** Starts them all. */
  void start(ActorContext<?> context, WorkerRole.Plan plan, NodeResources open, NodeFacts facts) {
    for (int i = 0; i < open.workers(); i++) {
      String key = open.workers() == 1 ? plan.key() : plan.key() + "-" + i;
      WorkerSetup worker =
          new WorkerSetup(
              key,
              plan.firstIndex() + i,
              open.run(),
              open.training(),
              open.port(),
              open.threads(),
              facts,
              plan.listener());
      workers.add(WorkerSpawner.spawn(context, worker));
      running++;
    }
  }

  boolean anyRunning() {
    return running > 0;
  }

  /** Asks them to submit their rounds and stop. */
  void leave() {
    workers.forEach(w -> w.tell(new WorkerMessage.Stop()));
  }

  /** One of them has ended. They do so by themselves when the run is over. */
  void ended(Terminated worker) {
    if (worker instanceof ChildFailed failed) {
      failure = failed.cause();
    }
    running--;
  }

  /** Why the last one that failed did so; null if none has. */
  @Nullable Throwable failure() {
    return failure;
  }
}
