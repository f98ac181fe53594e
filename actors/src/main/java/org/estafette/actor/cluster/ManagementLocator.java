package org.estafette.actor.cluster;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.receptionist.Receptionist;
import akka.actor.typed.receptionist.ServiceKey;
import akka.cluster.typed.Cluster;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.estafette.actor.control.Actors;
import org.estafette.actor.manage.ManagedNode;
import org.estafette.actor.protocol.ControlMessage;
import org.jspecify.annotations.Nullable;

/**
 * Tells all nodes of a cluster the URL of the run's management, so that their own endpoints can
 * link to it. It is not part of the run's description, as it changes when another node takes over
 * the run.
 */
final class ManagementLocator {
  static final ServiceKey<Message> KEY = ServiceKey.create(Message.class, "estafette-management");

  private ManagementLocator() {}

  sealed interface Message {}

  record Locate(ActorRef<Message> replyTo) implements Message, ControlMessage {}

  /**
   * Where the management is.
   *
   * @param url of the management
   * @param host of its node in the cluster; the URL may name a loopback address
   */
  record Located(String url, String host) implements Message, ControlMessage {}

  /** Actors that know the URL and can be reached. */
  private record Announcers(Set<ActorRef<Message>> all) implements Message {}

  static void announce(ActorSystem<?> system, String url) {
    String host = host(system);
    Behavior<Message> announcer =
        Behaviors.setup(context -> {
          context.getSystem().receptionist().tell(Receptionist.register(KEY, context.getSelf()));
          return Behaviors.receive(Message.class)
              .onMessage(
                  Locate.class, Actors.staying(m -> m.replyTo().tell(new Located(url, host))))
              .build();
        });
    system.systemActorOf(announcer, "estafette-management-announcer", Props.empty());
  }

  /** Tracks the announced location, which is null while there is none. */
  static AtomicReference<ManagedNode.@Nullable Elsewhere> follow(ActorSystem<?> system) {
    AtomicReference<ManagedNode.@Nullable Elsewhere> location = new AtomicReference<>();
    String own = host(system);
    Behavior<Message> reader =
        Behaviors.setup(context -> {
          Actors.followService(context, KEY, Announcers::new);
          return Behaviors.receive(Message.class)
              .onMessage(
                  Announcers.class,
                  m -> {
                    if (m.all().isEmpty()) {
                      location.set(null);
                    }
                    m.all().forEach(announcer -> announcer.tell(new Locate(context.getSelf())));
                    return Behaviors.same();
                  })
              .onMessage(
                  Located.class,
                  Actors.staying(
                      m -> location.set(ManagedNode.Elsewhere.from(own, m.url(), m.host()))))
              .build();
        });
    system.systemActorOf(reader, "estafette-management-locator", Props.empty());
    return location;
  }

  private static String host(ActorSystem<?> system) {
    return Cluster.get(system).selfMember().address().host().get();
  }
}
