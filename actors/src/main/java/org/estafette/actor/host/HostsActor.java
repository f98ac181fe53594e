package org.estafette.actor.host;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.receptionist.Receptionist;
import org.estafette.actor.control.Actors;
import org.estafette.actor.protocol.HostMessage;

/** Receives the messages for {@link Hosts}, and watches the hosts' actors. */
final class HostsActor {
  /** The run has a use for hosts, so they are to find this actor. */
  record Announce() {}

  private HostsActor() {}

  private static void announce(ActorContext<Object> context) {
    ActorRef<HostMessage.ToCoordinator> self = context.getSelf().narrow();
    context.getSystem().receptionist().tell(Receptionist.register(HostMessage.KEY, self));
  }

  static Behavior<Object> create(Hosts hosts) {
    return Behaviors.setup(context ->
        Behaviors.receive(Object.class)
            .onMessage(Announce.class, Actors.staying(_ -> announce(context)))
            .onMessage(
                HostMessage.RegisterHost.class,
                Actors.staying(m -> hosts.register(m, context::watch)))
            .onMessage(HostMessage.FromHost.class, Actors.staying(hosts::on))
            .onSignal(Terminated.class, Actors.staying(s -> hosts.stopped(s.getRef())))
            .build());
  }
}
