package org.estafette.actor.cluster;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.estafette.actor.control.Actors;
import org.estafette.actor.discovery.PortInUseException;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.training.config.RunConfig;

/**
 * The role of the process that starts all others. It has neither server nor workers, but forms the
 * cluster and stays in it, so that there is always a node to join, also when the server's process
 * dies. It reports the death of its processes at once.
 */
public final class LauncherRole extends Role {
  private volatile Set<ActorRef<ServerMessage>> servers = Set.of();

  private LauncherRole() {}

  /**
   * Starts a node that forms a cluster. If the run was started before, the node takes the same port
   * if it can.
   *
   * @param checkpoints folder of the run's checkpoints
   * @throws PortInUseException if the control port is taken
   */
  public static Node start(RunConfig config, Path checkpoints) {
    Node node = start(config, FormerPort.choose(config.network().cluster(), checkpoints));
    FormerPort.remember(checkpoints, node.address());
    return node;
  }

  static Node start(RunConfig config, int port) {
    return Node.start(
        config,
        config.network().cluster().host(),
        port,
        new CompletableFuture<>(),
        List.of(new LauncherRole()));
  }

  @Override
  List<String> clusterRoles() {
    return List.of(FailoverNotice.LAUNCHER);
  }

  @Override
  void spawn(ActorContext<Runnable> guardian) {
    NodeActorSystem.formCluster(guardian.getSystem());
    Actors.followService(guardian, ServerMessage.KEY, found -> () -> servers = found);
  }

  @Override
  void workerDied(String key, int status) {
    servers.forEach(server -> server.tell(new ServerMessage.Died(key, status)));
  }
}
