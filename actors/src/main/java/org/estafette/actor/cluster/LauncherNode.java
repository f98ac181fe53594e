package org.estafette.actor.cluster;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.receptionist.Receptionist;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.JoinSeedNodes;
import java.util.List;
import java.util.Set;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.discovery.PortInUseException;
import org.estafette.actor.protocol.ServerMessage;

/**
 * The node of the process that starts all others. It has neither server nor workers, but forms the
 * cluster and stays in it, so that there is always a node to join, and a majority when the server's
 * process dies. It reports the death of its processes at once.
 */
public final class LauncherNode implements AutoCloseable {
  private final ActorSystem<Void> system;
  private volatile Set<ActorRef<ServerMessage>> servers = Set.of();

  /**
   * Forms a cluster.
   *
   * @throws PortInUseException if the control port is taken
   */
  public LauncherNode(RunConfig config) {
    Behavior<Void> guardian =
        Behaviors.<Object>setup(
                context -> {
                  Cluster cluster = Cluster.get(context.getSystem());
                  cluster
                      .manager()
                      .tell(new JoinSeedNodes(List.of(cluster.selfMember().address())));
                  ActorRef<Receptionist.Listing> listing =
                      context.messageAdapter(Receptionist.Listing.class, l -> l);
                  context
                      .getSystem()
                      .receptionist()
                      .tell(Receptionist.subscribe(ServerMessage.KEY, listing));
                  return Behaviors.receive(Object.class)
                      .onMessage(
                          Receptionist.Listing.class,
                          l -> {
                            servers = l.getServiceInstances(ServerMessage.KEY);
                            return Behaviors.same();
                          })
                      .build();
                })
            .narrow();
    this.system =
        NodeActorSystem.start(
            guardian,
            config,
            config.cluster().host(),
            config.cluster().port(),
            List.of(FailoverNotice.LAUNCHER));
  }

  /** Whether it is still in its cluster. If not, new nodes cannot join. */
  public boolean alive() {
    return !system.getWhenTerminated().toCompletableFuture().isDone();
  }

  /** Where other nodes join: {@code host:port}. */
  public String address() {
    return Cluster.get(system).selfMember().address().hostPort().replaceFirst("^[^@]*@", "");
  }

  /**
   * Reports that a worker's process has died, before the cluster notices.
   *
   * @param status its exit status
   */
  public void died(String key, int status) {
    servers.forEach(s -> s.tell(new ServerMessage.Died(key, status)));
    DeadNodeDowning.remove(system, DeadNodeDowning.roleOf(key));
  }

  /** Reports that the process of the node with that role has died. */
  public void dead(String role) {
    DeadNodeDowning.remove(system, role);
  }

  /** Leaves the cluster. */
  @Override
  public void close() {
    NodeActorSystem.end(system);
  }
}
