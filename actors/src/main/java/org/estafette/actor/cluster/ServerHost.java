package org.estafette.actor.cluster;

import akka.actor.Address;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.MailboxSelector;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.ClusterSingleton;
import akka.cluster.typed.ClusterSingletonSettings;
import akka.cluster.typed.JoinSeedNodes;
import akka.cluster.typed.SingletonActor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.estafette.actor.chaos.RunFaults;
import org.estafette.actor.checkpoint.FencingEpochs;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.control.DownedNode;
import org.estafette.actor.control.RunContext;
import org.estafette.actor.discovery.HostPort;
import org.estafette.actor.discovery.PortInUseException;
import org.estafette.actor.mailbox.MailboxRegistry;
import org.estafette.actor.monitor.LiveRun;
import org.estafette.actor.monitor.RunControl;
import org.estafette.actor.monitor.RunMonitor;
import org.estafette.actor.monitor.RunView;
import org.estafette.actor.protocol.RunDescription;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.run.RunCheckpoints;
import org.estafette.actor.run.RunClock;
import org.estafette.actor.run.RunFactory;
import org.estafette.actor.server.FaultHooks;
import org.estafette.actor.server.ResumePosition;
import org.estafette.actor.server.RunActor;
import org.estafette.actor.server.RunResult;
import org.estafette.actor.server.RunSetup;
import org.estafette.actor.transport.ChannelSettings;
import org.estafette.actor.transport.TensorPort;
import org.estafette.actor.worker.TrainingThreads;
import org.estafette.actor.worker.WorkerSpawner;
import org.estafette.algorithm.server.ServerState;
import org.jspecify.annotations.Nullable;

/**
 * A standby node for the server. It joins a cluster, and when it is the oldest standby, it takes
 * over the run: claims the next epoch and resumes from the newest valid checkpoint. All standby
 * nodes need access to the run's folder, on the same machine or a shared file system.
 */
public final class ServerHost implements AutoCloseable {
  /** A successor need not wait for the former server's end, as that one can no longer write. */
  private static final Duration REMOVAL_MARGIN = Duration.ofMillis(100);

  private final Plan plan;
  private final TensorPort port;
  private final ActorSystem<Void> system;
  private final CompletableFuture<RunResult> result = new CompletableFuture<>();
  private final CompletableFuture<TakenOver> takenOver = new CompletableFuture<>();
  private final CompletableFuture<ActorRef<ServerMessage>> server = new CompletableFuture<>();
  private final TrainingThreads threads = new TrainingThreads();
  private final @Nullable RunFaults faults;
  private volatile @Nullable NodeManagement management;

  /**
   * What the node needs from the start.
   *
   * @param run number of the run
   * @param checkpoints of the run's folder
   * @param join nodes of the cluster, {@code host:port} with commas between them; empty to begin a
   *     new one here
   * @param port for control messages, 0 for a free one
   * @param driver directory of a shared media driver; null to start one
   * @param roles in the cluster besides that of a server
   * @param succeed called once when the server starts here, on an actor's thread
   */
  public record Plan(
      long run,
      RunFactory factory,
      RunCheckpoints checkpoints,
      String join,
      int port,
      @Nullable Path driver,
      List<String> roles,
      Successor succeed) {}

  /** Opens the run's folder for a new server. */
  public interface Successor {
    /**
     * Called before the server starts here.
     *
     * @param epoch claimed for it
     * @throws IOException if the run's folder cannot be read or written; the node then ends
     */
    TakeoverState succeed(long epoch) throws IOException;

    /** Whether the run has ended, and there is nothing to take over. */
    boolean over();
  }

  /**
   * What a server resumes with.
   *
   * @param monitor of the run, with the counts of its earlier part
   * @param resume state of the newest checkpoint; null if there is none
   * @param home name and folder of the run
   * @param behind how far the former server had come
   */
  public record TakeoverState(
      RunMonitor monitor, @Nullable ServerState resume, RunContext home, ResumePosition behind) {}

  /**
   * The server runs at this node.
   *
   * @param epoch of the server
   * @param view status of the run
   * @param control commands to the run
   */
  public record TakenOver(long epoch, RunMonitor monitor, RunView view, RunControl control) {}

  private record LocalServer(
      RunDescription description, RunClock clock, ResumePosition behind, long nextFault) {}

  private ServerHost(Plan plan, TensorPort port, @Nullable RunFaults faults) {
    this.plan = plan;
    this.port = port;
    this.faults = faults;
    RunConfig config = plan.factory().config();
    List<String> roles = new java.util.ArrayList<>(plan.roles());
    roles.add(FailoverNotice.SERVER);
    this.system =
        NodeActorSystem.start(guardian(), config, config.cluster().host(), plan.port(), roles);
    DownedNode.watch(system, result);
  }

  /**
   * Joins the cluster and stands by.
   *
   * @throws org.estafette.channel.ChannelException if the tensor channel cannot be opened
   */
  public static ServerHost start(Plan plan) {
    RunConfig config = plan.factory().config();
    plan.factory().checkMailbox();
    NodeManagement.check(config);
    String name = "server-" + Long.toHexString(plan.run()) + "-" + ProcessHandle.current().pid();
    Path driver = plan.driver();
    CompletableFuture<String> lost = new CompletableFuture<>();
    RunFaults faults = RunFaults.of(config);
    TensorPort port =
        new TensorPort(
            driver == null
                ? ChannelSettings.own(config, plan.run(), name)
                : ChannelSettings.sharing(config, plan.run(), name, driver),
            config.channel().advertise(),
            faults == null ? null : faults.activeFaults(),
            plan.factory().payloads(),
            WorkerSpawner.expectedUpdates(plan.factory(), 0, config.workers().count()),
            lost::complete);
    try {
      port.history()
          .begin(
              config,
              plan.run(),
              "server",
              plan.checkpoints().folder().toAbsolutePath().resolveSibling("history"));
      ServerHost host = new ServerHost(plan, port, faults);
      lost.thenAccept(why ->
          host.result.completeExceptionally(
              new org.estafette.channel.ChannelException(
                  "the tensor channel ended: " + why, null)));
      return host;
    } catch (RuntimeException e) {
      port.close();
      throw e;
    }
  }

  private Behavior<Void> guardian() {
    return Behaviors.<Object>setup(
            context -> {
              Cluster cluster = Cluster.get(context.getSystem());
              cluster.manager().tell(new JoinSeedNodes(seeds(cluster)));
              ActorRef<Object> self = context.getSelf();
              context.spawn(
                  FailoverNotice.standby(why -> {
                    if (!takenOver.isDone()) {
                      result.complete(new RunResult(why, null, ""));
                    }
                  }),
                  "standby");
              Behavior<ServerMessage> singleton =
                  Behaviors.setup(c -> {
                    if (plan.succeed().over()) {
                      result.complete(new RunResult("the run is over", null, ""));
                    }
                    if (result.isDone()) {
                      return Behaviors.stopped();
                    }
                    try {
                      return RunActor.create(takeOver(c.getSystem(), self));
                    } catch (IOException | RuntimeException e) {
                      result.completeExceptionally(
                          e instanceof UncheckedIOException io ? io.getCause() : e);
                      return Behaviors.stopped();
                    }
                  });
              MailboxRegistry.get(Adapter.toClassic(context.getSystem()))
                  .choose(plan.factory()::newMailbox);
              server.complete(
                  ClusterSingleton.get(context.getSystem())
                      .init(
                          SingletonActor.of(singleton, "server")
                              .withProps(MailboxSelector.fromConfig("estafette-update-mailbox"))
                              .withSettings(
                                  ClusterSingletonSettings.create(context.getSystem())
                                      .withRole(FailoverNotice.SERVER)
                                      .withRemovalMargin(REMOVAL_MARGIN))));
              return Behaviors.receive(Object.class)
                  .onMessage(
                      LocalServer.class,
                      m -> {
                        context.spawn(RunInfoActor.create(m::description), RunInfoActor.NAME);
                        if (faults != null) {
                          faults.serverMayCrash();
                          faults.begin(context, m.clock(), m.behind(), port, m.nextFault());
                        }
                        FailoverNotice.announce(context, result);
                        return Behaviors.same();
                      })
                  .build();
            })
        .narrow();
  }

  private List<Address> seeds(Cluster cluster) {
    return plan.join().isEmpty()
        ? List.of(cluster.selfMember().address())
        : Stream.of(plan.join().split(",", -1))
            .map(one ->
                HostPort.parse(one)
                    .orElseThrow(() ->
                        new IllegalArgumentException("join=" + one + " (expected HOST:PORT)")))
            .map(ClusterBootstrap::address)
            .toList();
  }

  /** Called on the server's thread, before workers can register. */
  private RunSetup takeOver(ActorSystem<?> at, ActorRef<Object> guardian) throws IOException {
    RunConfig config = plan.factory().config();
    // Claim first: from now on the former server can no longer write what is read here.
    FencingEpochs.Claim claim = plan.checkpoints().claim(FailoverNotice.holder(at), plan.run());
    EpochMonitor.begin(at, claim, result::completeExceptionally);
    TakeoverState from = plan.succeed().succeed(claim.epoch());
    RunMonitor monitor = from.monitor();
    RunClock clock = new RunClock(monitor.now().seconds());
    LiveRun live =
        LiveRunFactory.begin(
            plan.run(),
            plan.factory(),
            monitor,
            from.home(),
            config.workers().count(),
            clock,
            result);
    RunControl control = new ActorRunControl(this::tell, result, faults, clock);
    if (faults != null) {
      plan.checkpoints().diskFull(faults.activeFaults()::diskFull);
    }
    guardian.tell(
        new LocalServer(
            RunDescription.of(plan.run(), config, port.endpoint(), port.keys(), at),
            clock,
            from.behind(),
            LiveRunFactory.nextFault(live)));
    takenOver.complete(new TakenOver(claim.epoch(), monitor, live, control));
    return new RunSetup(
        plan.run(),
        plan.factory(),
        port,
        monitor,
        plan.checkpoints(),
        from.resume(),
        live,
        clock,
        faults == null ? FaultHooks.NONE : faults,
        from.home(),
        claim.epoch(),
        result);
  }

  /** Where other nodes join: {@code host:port}. */
  public String address() {
    return Cluster.get(system).selfMember().address().hostPort().replaceFirst("^[^@]*@", "");
  }

  /** Whether this node is in a cluster. */
  public boolean isMember() {
    return Cluster.get(system).selfMember().status() == MemberStatus.up();
  }

  /** Completed when the server runs at this node. */
  public CompletableFuture<TakenOver> takenOver() {
    return takenOver.copy();
  }

  /**
   * Starts the run's management at this node.
   *
   * @param notices told if its port is in use; a run that was taken over continues without it
   * @return its URL; null if there is none
   * @throws PortInUseException if its port is in use and the run is new
   */
  public @Nullable String manage(TakenOver run, Consumer<String> notices) {
    try {
      NodeManagement own =
          NodeManagement.ofRun(
              system,
              plan.factory().config(),
              new WorkerNode.Parts(plan.run(), plan.factory(), port, threads, 0),
              run.view(),
              run.control());
      management = own;
      return own.url();
    } catch (PortInUseException e) {
      if (run.epoch() == 1) {
        throw e;
      }
      notices.accept("  no dashboard: " + e.getMessage());
      return null;
    }
  }

  /** Completed when the run has ended, here or elsewhere; fails if this node fails. */
  public CompletableFuture<RunResult> result() {
    return result.copy();
  }

  /** Stops the run if its server is here; otherwise leaves the cluster. */
  public void stop(String reason) {
    if (takenOver.isDone()) {
      tell(new ServerMessage.StopRun(reason));
    } else {
      result.complete(new RunResult(reason, null, ""));
    }
  }

  private void tell(ServerMessage message) {
    server.thenAccept(to -> to.tell(message));
  }

  /** Leaves the cluster and frees the channel. */
  @Override
  public void close() {
    if (faults != null) {
      faults.end();
    }
    NodeManagement own = management;
    if (own != null) {
      own.close();
    }
    NodeActorSystem.end(system);
    port.close();
  }
}
