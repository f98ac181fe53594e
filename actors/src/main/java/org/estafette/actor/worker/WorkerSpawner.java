package org.estafette.actor.worker;

import akka.actor.typed.ActorRef;
import akka.actor.typed.MailboxSelector;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Adapter;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.mailbox.MailboxRegistry;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.actor.run.ConfiguredMailbox;
import org.estafette.actor.run.ConfiguredPeers;

/** Starts a node's workers: with or without a server, as the strategy requires. */
public final class WorkerSpawner {
  private static final int PER_NEIGHBOUR = 6;

  private WorkerSpawner() {}

  /**
   * Starts a worker and watches it. A worker that a fault has killed is replaced, and so is one
   * whose process is lost.
   */
  public static ActorRef<WorkerMessage> spawn(ActorContext<?> context, WorkerSetup setup) {
    if (setup.config().withoutServer()) {
      MailboxRegistry.get(Adapter.toClassic(context.getSystem()))
          .choose(() -> ConfiguredMailbox.create(setup.config()));
    }
    ActorRef<WorkerMessage> worker =
        setup.port().activeFaults() == null && !setup.trainers().trainsInProcesses()
            ? start(context, setup, setup.key())
            : context.spawn(WorkerRestarter.create(setup), setup.key());
    context.watch(worker);
    return worker;
  }

  static ActorRef<WorkerMessage> start(ActorContext<?> context, WorkerSetup setup, String name) {
    return setup.config().withoutServer()
        ? context.spawn(
            PeerActor.create(setup), name, MailboxSelector.fromConfig("estafette-update-mailbox"))
        : context.spawn(WorkerActor.create(setup), name);
  }

  /**
   * The maximum number of received vectors that a node holds at once. When all are in use, senders
   * have to wait.
   *
   * @param local workers of the node
   * @param served workers of the run if its actor is at this node; otherwise 0
   */
  public static int expectedUpdates(RunConfig config, int local, int served) {
    if (config.withoutServer()) {
      // A worker keeps the newest message of each neighbour and part while those of the next
      // exchanges arrive. With fewer vectors, it could block the message that it is waiting for.
      long neighbours =
          Math.min(config.workers().count(), ConfiguredPeers.maxNeighbours(config) + 2);
      return (int) Math.min(Integer.MAX_VALUE, PER_NEIGHBOUR * neighbours * local + served + 2L);
    }
    if (served > 0 && config.synchronous()) {
      // A round keeps all pushes until the last one has arrived, so any limit could block it for
      // ever.
      return Integer.MAX_VALUE;
    }
    return served > 0 ? 2 * served + 2 : 2 * local + 1;
  }
}
