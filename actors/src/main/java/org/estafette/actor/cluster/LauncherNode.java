package org.estafette.actor.cluster;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.receptionist.Receptionist;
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
    Behavior<Object> guardian =
        Behaviors.setup(context -> {
          NodeActorSystem.formCluster(context.getSystem());
          ActorRef<Receptionist.Listing> self = context.getSelf().narrow();
          context.getSystem().receptionist().tell(Receptionist.subscribe(ServerMessage.KEY, self));
          return Behaviors.receiveMessage(listing -> {
            servers = ((Receptionist.Listing) listing).getServiceInstances(ServerMessage.KEY);
            return Behaviors.same();
          });
        });
    this.system =
        NodeActorSystem.start(
            guardian.narrow(),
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
    return NodeActorSystem.address(system);
  }

  /**
   * Reports that a worker's process has died, before the cluster notices.
   *
   * @param status its exit status
   */
  public void died(String key, int status) {
    servers.forEach(s -> s.tell(new ServerMessage.Died(key, status)));
    NodeActorSystem.down(system, NodeActorSystem.roleOf(key));
  }

  /** Downs the node with that role, whose process is known to be dead. */
  public void down(String role) {
    NodeActorSystem.down(system, role);
  }

  /** Leaves the cluster. */
  @Override
  public void close() {
    NodeActorSystem.end(system);
  }
}
