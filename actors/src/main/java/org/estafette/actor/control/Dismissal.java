package org.estafette.actor.control;

import akka.actor.ActorSystem;
import akka.actor.RootActorPath;
import akka.actor.typed.javadsl.ActorContext;
import akka.cluster.Cluster;
import akka.cluster.Member;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.stream.StreamSupport;
import org.estafette.actor.protocol.ControlMessage;

/**
 * An operator's order that a node end and stay away. Akka's own leave and down only end the node's
 * actor system, which the node cannot tell from a lost contact.
 *
 * @param down whether the node ends at once, without submitting its rounds
 */
public record Dismissal(boolean down) implements ControlMessage {
  /** The Akka role by which the nodes of this process are recognised when they join again. */
  public static final String ROLE = "process-" + Long.toHexString(new SecureRandom().nextLong());

  private static final String ACTOR = "dismissal";
  private static final Duration REPETITION = Duration.ofSeconds(1);

  /**
   * Spawns the actor that takes this node's orders.
   *
   * @param obey may be called repeatedly
   */
  public static void listen(ActorContext<?> guardian, Consumer<Dismissal> obey) {
    guardian.spawn(Actors.handling(obey), ACTOR);
  }

  /**
   * Gives the order to a member, and repeats it whenever that node is in the cluster: one that
   * cannot be reached now gets it when it joins again.
   */
  public void give(ActorSystem system, Member member) {
    Cluster cluster = Cluster.get(system);
    send(system, member);
    if (down) {
      cluster.down(member.address());
    }
    Runnable repeat =
        () ->
            StreamSupport.stream(cluster.state().getMembers().spliterator(), false)
                .filter(other -> other.getRoles().equals(member.getRoles()))
                .forEach(same -> send(system, same));
    system.scheduler().scheduleWithFixedDelay(REPETITION, REPETITION, repeat, system.dispatcher());
  }

  private void send(ActorSystem system, Member to) {
    system
        .actorSelection(new RootActorPath(to.address(), "/").child("user").child(ACTOR))
        .tell(this, null);
  }
}
