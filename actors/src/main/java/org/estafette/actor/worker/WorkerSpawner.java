package org.estafette.actor.worker;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.MailboxSelector;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Adapter;
import java.util.OptionalDouble;
import org.estafette.actor.mailbox.MailboxRegistry;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.training.engine.Engine;
import org.estafette.training.method.ConfiguredMailbox;

/** Starts a node's workers: with or without a server, as the strategy requires. */
public final class WorkerSpawner {
  private WorkerSpawner() {}

  /**
   * Starts a worker and watches it. A worker that a fault has killed is replaced, and so is one
   * whose process is lost.
   */
  public static ActorRef<WorkerMessage> spawn(ActorContext<?> context, WorkerSetup setup) {
    ActorRef<WorkerMessage> worker =
        setup.port().activeFaults() == null && setup.parts().engine().site() != Engine.Site.PROCESS
            ? start(context, setup, setup.key())
            : context.spawn(WorkerRestarter.create(setup), setup.key());
    context.watch(worker);
    return worker;
  }

  /** Publishes the run's end on a node that only hosts a part of the model, as a worker would. */
  public static void announce(ActorSystem<?> system, String reason) {
    system.classicSystem().eventStream().publish(new WorkerMessage.RunOver(reason));
  }

  /** Tells {@code to} why the run is over, before it can see any worker end for that reason. */
  public static void subscribe(ActorSystem<?> system, ActorRef<WorkerMessage.RunOver> to) {
    // The typed event stream is an actor, which the news of the worker's end could overtake.
    system
        .classicSystem()
        .eventStream()
        .subscribe(Adapter.toClassic(to), WorkerMessage.RunOver.class);
  }

  /** The seconds until a worker that a fault has killed is replaced; empty for other failures. */
  public static OptionalDouble downtime(Throwable failure) {
    return failure instanceof WorkerFaults.Killed killed
        ? OptionalDouble.of(killed.downtime())
        : OptionalDouble.empty();
  }

  /** Starts a worker under that name, which is neither watched nor replaced. */
  public static ActorRef<WorkerMessage> start(
      ActorContext<?> context, WorkerSetup setup, String name) {
    return start(context, setup, name, 0);
  }

  /**
   * @param failuresBefore how many of this worker's processes have failed in a row
   */
  static ActorRef<WorkerMessage> start(
      ActorContext<?> context, WorkerSetup setup, String name, int failuresBefore) {
    Behavior<WorkerMessage> worker = TrainingActor.create(setup, failuresBefore);
    if (!setup.config().withoutServer()) {
      return context.spawn(worker, name);
    }
    MailboxRegistry.get(Adapter.toClassic(context.getSystem()))
        .choose(() -> ConfiguredMailbox.create(setup.config()));
    return context.spawn(worker, name, MailboxSelector.fromConfig("estafette-update-mailbox"));
  }
}
