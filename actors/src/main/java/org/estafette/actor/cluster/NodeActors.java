package org.estafette.actor.cluster;

import akka.actor.typed.ChildFailed;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.ActorContext;
import org.jspecify.annotations.Nullable;

/** The actors of a joined node's {@link NodeWork}, as children of one actor. Used by that actor. */
final class NodeActors {
  private @Nullable NodeWork work;
  private int running;
  private @Nullable Throwable failure;

  void start(ActorContext<?> context, WorkerRole.Plan plan, NodeResources open, String route) {
    work = open.work();
    running = work.start(context, plan, open.run(), open.port(), work.facts(route));
  }

  boolean anyRunning() {
    return running > 0;
  }

  /** Asks them to submit their rounds and stop. */
  void leave() {
    if (work != null) {
      work.leave();
    }
  }

  /** Records that an actor has ended, as each does by itself when the run is over. */
  void ended(Terminated actor) {
    if (actor instanceof ChildFailed failed) {
      failure = failed.cause();
    }
    running--;
  }

  /** Why the last one that failed did so; null if none has. */
  @Nullable Throwable failure() {
    return failure;
  }
}
