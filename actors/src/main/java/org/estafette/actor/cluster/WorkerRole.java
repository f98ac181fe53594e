package org.estafette.actor.cluster;

import akka.actor.ActorPath;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.ActorContext;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.estafette.actor.control.Dismissal;
import org.estafette.actor.control.NodeNames;
import org.estafette.actor.discovery.AddressSource;
import org.estafette.actor.discovery.AddressSources;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.discovery.PortInUseException;
import org.estafette.actor.manage.ManagedNode;
import org.estafette.actor.protocol.RunDescription;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.server.RunResult;
import org.estafette.actor.worker.WorkerListener;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.platform.Platform;
import org.estafette.platform.SleepInhibitor;
import org.estafette.training.config.Request;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.process.Processes;
import org.jspecify.annotations.Nullable;

/**
 * The role of joining a cluster with workers. It needs only an address, because the run's
 * configuration comes from the server; {@link JoiningActor} asks for it and starts the workers.
 */
public final class WorkerRole extends Role {
  static final String CLUSTER_ROLE = "worker";

  final Plan plan;
  final RunConfig own;
  final AddressSource source;
  private final boolean rejoins;
  private final CompletableFuture<RunResult> result = new CompletableFuture<>();
  private final CompletableFuture<ActorRef<NodeMessage>> actor = new CompletableFuture<>();
  private volatile @Nullable CompletableFuture<NodeResources> opening;
  private volatile @Nullable TensorWatch watch;
  private volatile @Nullable SleepInhibitor awake;

  /**
   * How a node joins.
   *
   * @param overrides node-local settings, for example {@code data.path}
   * @param joined what it keeps from one attempt to join to the next
   */
  public record Plan(
      Access access, Offer offer, Settings overrides, Consumer<Notice> notices, JoinedRun joined) {
    /**
     * How it reaches the run.
     *
     * @param join address of any cluster node; see {@link AddressSources}. With an invitation it is
     *     the gateway's, for messages only.
     * @param host address of this node; "auto" for the one from which the cluster is reached
     * @param port its port, 0 for a free one
     * @param route its invitation, and the routes that it may take
     */
    public record Access(String join, String host, int port, RouteRequest route) {}

    /**
     * What it does for the run.
     *
     * @param key identifies its workers across restarts: a replacement under the same key takes
     *     their slots
     * @param workers number of workers; 0 to choose it when the run is known
     * @param firstIndex index of its first worker in the configuration
     * @param processes the training processes for a run number; null if this JVM trains
     * @param listener follows the progress of its workers
     * @param duty the option with which it offers an extension something in place of workers; null
     *     if it has workers
     */
    public record Offer(
        String key,
        int workers,
        int firstIndex,
        LongFunction<@Nullable Processes> processes,
        WorkerListener listener,
        @Nullable String duty) {}

    /** For workers that train in this JVM, that nobody follows, and that have not joined yet. */
    public Plan(
        String join,
        String host,
        int port,
        String key,
        int workers,
        int firstIndex,
        Settings overrides,
        Consumer<Notice> notices) {
      this(
          new Access(join, host, port, RouteRequest.DEFAULT),
          new Offer(key, workers, firstIndex, run -> null, WorkerListener.NONE, null),
          overrides,
          notices,
          JoinedRun.once());
    }

    /** The node's configuration before it knows the run. */
    RunConfig own() {
      return Request.of(overrides).resolve();
    }

    Plan with(Settings others) {
      return via(access.join(), access.host(), others);
    }

    /** A copy that joins the cluster at another address. */
    Plan via(String cluster, String address, Settings others) {
      return new Plan(
          new Access(cluster, address, access.port(), access.route()),
          offer,
          others,
          notices,
          joined);
    }

    /** A copy with an invitation, or with fewer routes to choose from. */
    public Plan routed(RouteRequest request) {
      return new Plan(
          new Access(access.join(), access.host(), access.port(), request),
          offer,
          overrides,
          notices,
          joined);
    }

    /** A copy whose workers train in those processes, and are followed by that listener. */
    public Plan training(LongFunction<@Nullable Processes> processes, WorkerListener listener) {
      return offering(
          new Offer(
              offer.key(), offer.workers(), offer.firstIndex(), processes, listener, offer.duty()));
    }

    /** A copy without workers, for the {@linkplain Offer#duty duty} that this option names. */
    public Plan forDuty(String option) {
      return offering(
          new Offer(
              offer.key(),
              offer.workers(),
              offer.firstIndex(),
              offer.processes(),
              offer.listener(),
              option));
    }

    private Plan offering(Offer other) {
      return new Plan(access, other, overrides, notices, joined);
    }

    /** A copy for a node that makes several attempts. */
    Plan keeping(JoinedRun run) {
      return new Plan(access, offer, overrides, notices, run);
    }
  }

  private WorkerRole(Plan plan, RunConfig own, AddressSource source, boolean rejoins) {
    this.plan = plan;
    this.own = own;
    this.source = source;
    this.rejoins = rejoins;
  }

  /**
   * Starts a node. With host "auto" this blocks until the cluster's address is known, and without
   * keys until the cluster answers, for at most {@code cluster.timeout}.
   *
   * @param rejoins whether it is started again when it ends
   * @throws ConfigException if the join address or a setting is invalid
   * @throws JoinException if there was no route to any of the addresses
   * @throws PortInUseException if the port is taken
   */
  static Node start(Plan given, boolean rejoins) {
    AddressSources.check(given.access().join());
    checkKey(given.offer().key());
    Plan plan = KeySearch.complete(given);
    RunConfig first = plan.own();
    AddressSource source = AddressSources.parse(plan.access().join(), first.source());
    try {
      String host =
          plan.access().host().equals("auto")
              ? AdvertisedAddress.find(source, first.network().cluster().timeout(), plan.notices())
              : plan.access().host();
      Settings settings = plan.overrides().withOption("--host", "cluster.host", host);
      RunConfig own = Request.of(settings).resolve();
      Plan placed = plan.via(plan.access().join(), host, settings);
      WorkerRole role = new WorkerRole(placed, own, source, rejoins);
      return Node.start(own, host, plan.access().port(), role.result, List.of(role));
    } catch (RuntimeException e) {
      source.close();
      throw e;
    }
  }

  /** A key becomes part of the names of actors. */
  static void checkKey(String key) {
    if (!ActorPath.isValidPathElement(key)) {
      throw new ConfigException(
          "key=" + key + " (expected ASCII letters, digits, '-', '_' and '.')");
    }
  }

  static String clusterRole(String key) {
    return NodeNames.KEY_ROLE + key;
  }

  static boolean isKey(String clusterRole) {
    return clusterRole.startsWith(NodeNames.KEY_ROLE);
  }

  @Override
  List<String> clusterRoles() {
    RouteRequest route = plan.access().route();
    List<String> roles =
        new ArrayList<>(List.of(CLUSTER_ROLE, clusterRole(plan.offer().key()), Dismissal.ROLE));
    if (route.invitation() != null) {
      roles.add(RevokedMembers.clusterRole(route.invitation().id()));
    }
    if (route.ofTask()) {
      roles.add(LeaderGossip.TASK);
    }
    return roles;
  }

  @Override
  void spawn(ActorContext<Runnable> guardian) {
    ActorRef<NodeMessage> joining = guardian.spawn(JoiningActor.create(this), "node");
    actor.complete(joining);
    guardian.watch(joining);
    Dismissal.listen(guardian, plan.joined().dismissal()::complete);
  }

  @Override
  void started(Node node) {
    String url =
        node.manage(
            this::opened,
            checks ->
                ManagedNode.worker(checks, checks, ManagementLocator.follow(node.system())::get));
    if (url != null) {
      plan.notices().accept(Notice.of(Label.MANAGE, url));
    }
  }

  private @Nullable NodeResources opened() {
    CompletableFuture<NodeResources> o = opening;
    return o != null && o.state() == CompletableFuture.State.SUCCESS ? o.resultNow() : null;
  }

  @Override
  void terminated(Terminated joining) {
    if (joining instanceof ChildFailed failed) {
      result.completeExceptionally(failed.cause());
    } else {
      result.complete(
          new RunResult(new RunEnd.Other("the workers of this node have ended"), null, ""));
    }
  }

  /** Submits the rounds in progress, waiting no longer than {@code cluster.leave-within}. */
  @Override
  void stop(RunEnd end) {
    actor.thenAccept(joining -> joining.tell(new NodeMessage.Leave()));
  }

  @Override
  void closing() {
    TensorWatch watching = watch;
    if (watching != null) {
      watching.close();
    }
    NodeResources open = opened();
    if (open != null) {
      open.port().ending();
    }
  }

  @Override
  void release() {
    SleepInhibitor held = awake;
    if (held != null) {
      held.close();
    }
    CompletableFuture<NodeResources> o = opening;
    // Wait for resources that are still being opened, or they would leak.
    NodeResources open = o == null ? null : o.exceptionally(failure -> null).join();
    if (open != null) {
      open.close();
    }
  }

  @Override
  boolean rejoins() {
    return rejoins;
  }

  /**
   * Registers resources to be closed with this node, and watches their tensors once they are open.
   */
  void opening(ActorSystem<?> system, RunDescription run, CompletableFuture<NodeResources> parts) {
    opening = parts;
    awake = Platform.current().keepAwake();
    var _ =
        parts.thenAccept(
            open -> watch = new TensorWatch(system, run, open.port(), plan, this::failed));
  }

  /** Whether the cluster has let this node in, and has described its run. */
  boolean entered() {
    return opening != null;
  }

  void over(String reason) {
    result.complete(new RunResult(RunEnd.parse(reason), null, ""));
  }

  void failed(Throwable why) {
    result.completeExceptionally(why);
  }
}
