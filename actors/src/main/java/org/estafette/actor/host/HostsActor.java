package org.estafette.actor.host;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.receptionist.Receptionist;
import org.estafette.actor.protocol.HostMessage;

/** Receives the messages for {@link Hosts}, and watches the hosts' actors. */
final class HostsActor {
  /** The run has a use for hosts, so they are to find this actor. */
  record Announce() {}

  private HostsActor() {}

  static Behavior<Object> create(Hosts hosts) {
    return Behaviors.setup(context ->
        Behaviors.receive(Object.class)
            .onMessage(
                Announce.class,
                m -> {
                  ActorRef<HostMessage.ToCoordinator> self = context.getSelf().narrow();
                  context
                      .getSystem()
                      .receptionist()
                      .tell(Receptionist.register(HostMessage.KEY, self));
                  return Behaviors.same();
                })
            .onMessage(
                HostMessage.RegisterHost.class,
                m -> {
                  hosts.register(m, context::watch);
                  return Behaviors.same();
                })
            .onMessage(
                HostMessage.FromHost.class,
                m -> {
                  hosts.on(m);
                  return Behaviors.same();
                })
            .onSignal(
                Terminated.class,
                s -> {
                  hosts.stopped(s.getRef());
                  return Behaviors.same();
                })
            .build());
  }
}
