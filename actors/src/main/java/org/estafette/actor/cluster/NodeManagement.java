package org.estafette.actor.cluster;

import akka.actor.typed.ActorSystem;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.control.DownedNode;
import org.estafette.actor.discovery.PortInUseException;
import org.estafette.actor.manage.ManagedNode;
import org.estafette.actor.manage.Management;
import org.estafette.actor.monitor.RunControl;
import org.estafette.actor.monitor.RunView;
import org.jspecify.annotations.Nullable;

/** A node's management over HTTP, if it is enabled. */
final class NodeManagement implements AutoCloseable {
  private final @Nullable Management management;

  private NodeManagement(@Nullable Management management) {
    this.management = management;
  }

  /**
   * Starts management on the node that hosts the run's actor.
   *
   * @throws PortInUseException if the port is taken
   * @throws org.estafette.actor.discovery.JoinException if the node was downed meanwhile
   */
  static NodeManagement ofRun(
      ActorSystem<?> system,
      RunConfig config,
      WorkerNode.Parts parts,
      RunView view,
      RunControl control) {
    NodeManagement own =
        start(
            system, config, () -> parts, checks -> ManagedNode.run(checks, checks, view, control));
    if (own.management != null) {
      ManagementLocator.announce(system, own.management.url());
    }
    return own;
  }

  /**
   * Starts management on a worker node.
   *
   * @param opening the node's resources; null until the run is known
   * @throws PortInUseException if the port is taken
   * @throws org.estafette.actor.discovery.JoinException if the node was downed meanwhile
   */
  static NodeManagement ofWorkers(
      ActorSystem<?> system,
      RunConfig config,
      Supplier<@Nullable CompletableFuture<WorkerNode.Parts>> opening) {
    return start(
        system,
        config,
        () -> opened(opening.get()),
        checks -> ManagedNode.worker(checks, checks, ManagementLocator.follow(system)::get));
  }

  private static WorkerNode.@Nullable Parts opened(
      @Nullable CompletableFuture<WorkerNode.Parts> opening) {
    return opening != null && opening.state() == CompletableFuture.State.SUCCESS
        ? opening.resultNow()
        : null;
  }

  private static NodeManagement start(
      ActorSystem<?> system,
      RunConfig config,
      Supplier<WorkerNode.@Nullable Parts> parts,
      Function<NodeHealthChecks, ManagedNode> managed) {
    if (!config.management().enabled()) {
      return new NodeManagement(null);
    }
    try {
      ManagedNode own = managed.apply(new NodeHealthChecks(system, parts));
      return new NodeManagement(
          Management.start(system, config.management(), config.security(), own));
    } catch (PortInUseException e) {
      throw e;
    } catch (RuntimeException e) {
      throw DownedNode.orElse(e, system);
    }
  }

  /** Its URL without a trailing slash; null if it is disabled. */
  @Nullable String url() {
    return management == null ? null : management.url();
  }

  @Override
  public void close() {
    if (management != null) {
      management.close();
    }
  }
}
