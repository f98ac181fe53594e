package org.estafette.actor.cluster;

import akka.actor.ActorSelection;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.AskPattern;
import akka.actor.typed.javadsl.Behaviors;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.estafette.actor.control.Actors;
import org.estafette.actor.discovery.HostPort;
import org.estafette.actor.protocol.RunDescription;
import org.estafette.actor.protocol.ServerMessage;

/**
 * Answers requests for the run's description, including from nodes outside the cluster, which know
 * only the coordinator's address.
 */
final class DescriptionActor {
  /** Name of the actor below the guardian. Nodes of every protocol look it up by this name. */
  static final String NAME = "door";

  private DescriptionActor() {}

  static Behavior<ServerMessage> create(RunDescription description) {
    return Behaviors.receive(ServerMessage.class)
        .onMessage(
            ServerMessage.DescribeRun.class, Actors.staying(m -> m.replyTo().tell(description)))
        .build();
  }

  /** Asks the coordinator at this address; fails if none answers in time. */
  static CompletionStage<RunDescription> ask(
      ActorSystem<?> system, HostPort coordinator, Duration timeout) {
    ActorSelection actor =
        Adapter.toClassic(system)
            .actorSelection("akka://" + NodeActorSystem.NAME + "@" + coordinator + "/user/" + NAME);
    return actor
        .resolveOne(timeout)
        .thenCompose(found -> {
          ActorRef<ServerMessage> typed = Adapter.toTyped(found);
          return AskPattern.ask(typed, ServerMessage.DescribeRun::new, timeout, system.scheduler());
        });
  }
}
