package org.estafette.actor.cluster;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.PostStop;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Down;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.estafette.actor.control.Actors;
import org.estafette.actor.control.DownedNode;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.discovery.PortInUseException;
import org.estafette.actor.manage.ManagedNode;
import org.estafette.actor.manage.Management;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.server.RunResult;
import org.estafette.training.config.RunConfig;
import org.jspecify.annotations.Nullable;

/**
 * A member of a cluster. It owns the actor system, the management over HTTP and the order in which
 * they end; what it does is up to its {@link Role}s. A node is started by {@link Coordinator},
 * {@link StandbyRole}, {@link WorkerRole} or {@link LauncherRole}.
 */
public final class Node implements JoinedNode {
  private final RunConfig config;
  private final ActorSystem<?> system;
  private final CompletableFuture<RunResult> result;
  private final List<Role> roles;
  private final CompletableFuture<Void> actorsStopped;
  private final boolean fixedPort;
  private volatile @Nullable Management management;

  private Node(
      RunConfig config,
      ActorSystem<?> system,
      CompletableFuture<RunResult> result,
      List<Role> roles,
      CompletableFuture<Void> actorsStopped,
      boolean fixedPort) {
    this.actorsStopped = actorsStopped;
    this.fixedPort = fixedPort;
    this.config = config;
    this.system = system;
    this.result = result;
    this.roles = roles;
  }

  /**
   * Starts a node, which releases its roles when it is closed or cannot start.
   *
   * @param host at which other nodes reach this one
   * @param port for control messages, 0 for a free one
   * @param result completed by the roles
   * @param roles a later one may use the resources of an earlier one
   * @throws PortInUseException if the control or management port is in use
   */
  static Node start(
      RunConfig config,
      String host,
      int port,
      CompletableFuture<RunResult> result,
      List<Role> roles) {
    List<String> names = roles.stream().flatMap(r -> r.clusterRoles().stream()).toList();
    CompletableFuture<Void> stopped = new CompletableFuture<>();
    ActorSystem<?> system;
    try {
      system = NodeActorSystem.start(guardian(config, roles, stopped), config, host, port, names);
    } catch (RuntimeException e) {
      roles.reversed().forEach(Role::release);
      throw e;
    }
    system.getWhenTerminated().whenComplete((done, why) -> stopped.complete(null));
    var _ = stopped.thenRun(() -> NodeActorSystem.limitFarewell(system));
    boolean fixedPort = config.network().cluster().bindPort().orElse(port) != 0;
    Node node = new Node(config, system, result, roles, stopped, fixedPort);
    try {
      // Akka terminates a downed node's actor system without telling its actors.
      DownedNode.watch(system, result);
      roles.forEach(role -> role.started(node));
    } catch (RuntimeException e) {
      node.close();
      throw e;
    }
    return node;
  }

  private static Behavior<Runnable> guardian(
      RunConfig config, List<Role> roles, CompletableFuture<Void> stopped) {
    return Behaviors.setup(context -> {
      if (Downing.enabled(context.getSystem())) {
        context.spawn(
            Downing.create(
                () -> roles.stream().flatMap(r -> r.serverSilence().stream()).findAny(),
                config.network().cluster().takeoverAfter()),
            "downing",
            DispatcherSelector.blocking());
      }
      context.spawn(LeaderGossip.create(), "gossip");
      roles.forEach(role -> role.spawn(context));
      return Behaviors.receive(Runnable.class)
          .onAnyMessage(Actors.staying(Runnable::run))
          .onSignal(
              Terminated.class, Actors.staying(actor -> roles.forEach(r -> r.terminated(actor))))
          .onSignal(PostStop.class, Actors.staying(_ -> stopped.complete(null)))
          .build();
    });
  }

  /**
   * Starts this node's management, if it is enabled.
   *
   * @param resources null until they are open
   * @return its URL; null if it is disabled
   * @throws PortInUseException if the port is taken
   * @throws JoinException if the node was downed meanwhile
   */
  @Nullable String manage(
      Supplier<@Nullable NodeResources> resources,
      Function<NodeHealthChecks, ManagedNode> managed) {
    if (!config.network().management().enabled()) {
      return null;
    }
    try {
      ManagedNode own = managed.apply(new NodeHealthChecks(system, resources));
      management =
          Management.start(system, config.network().management(), config.network().security(), own);
      return management();
    } catch (PortInUseException e) {
      throw e;
    } catch (RuntimeException e) {
      throw DownedNode.orElse(e, system);
    }
  }

  void awaitLastScrapes() {
    Management own = management;
    if (own != null) {
      own.awaitLastScrapes();
    }
  }

  /** URL of this node's management, without a trailing slash; null if it has none. */
  public @Nullable String management() {
    Management own = management;
    return own == null ? null : own.url();
  }

  /**
   * This node's role of that class.
   *
   * @throws java.util.NoSuchElementException if it has none
   */
  public <R> R role(Class<R> type) {
    return roles.stream().filter(type::isInstance).map(type::cast).findFirst().orElseThrow();
  }

  ActorSystem<?> system() {
    return system;
  }

  public String address() {
    return NodeActorSystem.address(system);
  }

  public boolean isMember() {
    return Cluster.get(system).selfMember().status() == MemberStatus.up();
  }

  /** Whether its actor system still runs; it ends when the node is removed from its cluster. */
  public boolean alive() {
    return !system.getWhenTerminated().toCompletableFuture().isDone();
  }

  /**
   * Completed when this node's part in the run is over, and with the server here, its last
   * checkpoint is written. It fails if the node cannot take part, or was downed.
   */
  @Override
  public CompletableFuture<RunResult> result() {
    return result.copy();
  }

  @Override
  public void lose(JoinException why) {
    result.completeExceptionally(why);
  }

  @Override
  public void stop(RunEnd end) {
    roles.forEach(role -> role.stop(end));
  }

  /** Reports that a worker's process has died, before the cluster notices. */
  public void died(String key, int status) {
    roles.forEach(role -> role.workerDied(key, status));
    down(WorkerRole.clusterRole(key));
  }

  /**
   * Downs the node with this Akka role, whose process is known to be dead. Otherwise no node could
   * join until the failure detector has noticed.
   */
  public void down(String clusterRole) {
    NodeActorSystem.members(system)
        .filter(m -> m.hasRole(clusterRole))
        .forEach(m -> Cluster.get(system).manager().tell(new Down(m.address())));
  }

  /** Leaves the cluster gracefully and frees what the roles hold. */
  @Override
  public void close() {
    Management own = management;
    if (own != null) {
      own.close();
    }
    roles.forEach(Role::closing);
    boolean hurry = lostItsCluster() && roles.stream().anyMatch(Role::rejoins);
    if (hurry) {
      NodeActorSystem.abandon(system);
    }
    if (hurry && !fixedPort) {
      // The transport may take long to give up on its connections, and nothing depends on it.
      actorsStopped.copy().completeOnTimeout(null, 20, TimeUnit.SECONDS).join();
    } else {
      NodeActorSystem.end(system);
    }
    roles.reversed().forEach(Role::release);
  }

  private boolean lostItsCluster() {
    return result.state() == CompletableFuture.State.FAILED
        && result.exceptionNow() instanceof JoinException e
        && !e.isPermanent();
  }
}
