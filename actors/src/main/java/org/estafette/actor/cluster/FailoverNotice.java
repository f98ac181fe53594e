package org.estafette.actor.cluster;

import akka.actor.Address;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.receptionist.Receptionist;
import akka.actor.typed.receptionist.ServiceKey;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.estafette.actor.control.Actors;
import org.estafette.actor.protocol.ControlMessage;
import org.estafette.actor.server.RunResult;
import org.jspecify.annotations.Nullable;

/**
 * Tells standby nodes that the run has ended, so that none takes it over. If the message is lost,
 * the successor finds that the budget is used up, and ends the run again. Nodes whose workers have
 * not registered yet listen too, or they would wait for the coordinator to come back.
 */
final class FailoverNotice {
  /** Role of nodes that can take over the server. */
  static final String SERVER = "server";

  /** Role of the node that restarts servers, and has none itself. */
  static final String LAUNCHER = "launcher";

  static final ServiceKey<Message> KEY = ServiceKey.create(Message.class, "estafette-standby");

  private FailoverNotice() {}

  sealed interface Message {}

  record RunOver(String reason) implements Message, ControlMessage {}

  private record Standbys(Set<ActorRef<Message>> all) implements Message {}

  private record Ended(String reason) implements Message {}

  static void announce(ActorContext<?> context, CompletableFuture<RunResult> result) {
    ActorRef<Message> announcer = context.spawn(announcer(), "succession");
    result.thenAccept(ending -> announcer.tell(new Ended(ending.reason())));
  }

  private static Behavior<Message> announcer() {
    return Behaviors.setup(context -> {
      Actors.followService(context, KEY, Standbys::new);
      return announcing(Set.of(), "");
    });
  }

  private static Behavior<Message> announcing(Set<ActorRef<Message>> standbys, String over) {
    return Behaviors.receive(Message.class)
        .onMessage(
            Standbys.class,
            m -> {
              if (!over.isEmpty()) {
                m.all().forEach(s -> s.tell(new RunOver(over)));
              }
              return announcing(m.all(), over);
            })
        .onMessage(
            Ended.class,
            m -> {
              standbys.forEach(s -> s.tell(new RunOver(m.reason())));
              return announcing(standbys, m.reason());
            })
        .build();
  }

  /** The actor of a node that calls {@code over} with the reason when the run has ended. */
  static Behavior<Message> standby(Consumer<String> over) {
    return Behaviors.setup(context -> {
      context.getSystem().receptionist().tell(Receptionist.register(KEY, context.getSelf()));
      return Behaviors.receive(Message.class)
          .onMessage(RunOver.class, Actors.staying(m -> over.accept(m.reason())))
          .build();
    });
  }

  /** Whether a node other than the lost one can take over or restart the server. */
  static boolean possibleWithout(ActorSystem<?> system, Address gone) {
    return candidates(system).anyMatch(m -> !m.address().equals(gone));
  }

  /** Whether any node can take over or restart the server, now or once it has joined. */
  static boolean possible(ActorSystem<?> system) {
    Set<MemberStatus> staying =
        Set.of(MemberStatus.joining(), MemberStatus.weaklyUp(), MemberStatus.up());
    return serverNodes(system).anyMatch(m -> staying.contains(m.status()));
  }

  /**
   * The node that the run depends on: the launcher, which restarts servers, or else the node with
   * the server; null if the cluster has neither.
   */
  static @Nullable Member anchor(ActorSystem<?> system) {
    return succession(system).findFirst().orElse(null);
  }

  /** The anchor, and then the nodes that would follow it, in that order. */
  static Stream<Member> succession(ActorSystem<?> system) {
    return serverNodes(system)
        .filter(m -> Set.of(MemberStatus.up(), MemberStatus.leaving()).contains(m.status()))
        .sorted(Member.ageOrdering()); // A launcher has formed its cluster.
  }

  /** The nodes that have the server, or can take it over or restart it. */
  static Stream<Member> candidates(ActorSystem<?> system) {
    return serverNodes(system).filter(m -> m.status() == MemberStatus.up());
  }

  private static Stream<Member> serverNodes(ActorSystem<?> system) {
    return NodeActorSystem.members(system).filter(FailoverNotice::isServerNode);
  }

  static boolean isServerNode(Member member) {
    return member.hasRole(SERVER) || member.hasRole(LAUNCHER);
  }
}
