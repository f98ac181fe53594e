package org.estafette.actor.cluster;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.MailboxSelector;
import akka.actor.typed.javadsl.ActorContext;
import akka.cluster.typed.ClusterSingleton;
import akka.cluster.typed.ClusterSingletonSettings;
import akka.cluster.typed.SingletonActor;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.estafette.actor.chaos.FaultInjection;
import org.estafette.actor.chaos.RemotingCut;
import org.estafette.actor.control.EventLog;
import org.estafette.actor.control.Origin;
import org.estafette.actor.host.HostInfo;
import org.estafette.actor.host.Hosts;
import org.estafette.actor.mailbox.MailboxRegistry;
import org.estafette.actor.manage.ManagedNode;
import org.estafette.actor.manage.Management;
import org.estafette.actor.protocol.RunDescription;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.server.FaultHooks;
import org.estafette.actor.server.ResumePosition;
import org.estafette.actor.server.RunActor;
import org.estafette.actor.server.RunResult;
import org.estafette.actor.worker.TrainingThreads;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.server.ServerState;
import org.estafette.channel.ChannelConfig;
import org.estafette.channel.ChannelException;
import org.estafette.platform.Platform;
import org.estafette.platform.SleepInhibitor;
import org.estafette.training.checkpoint.ServerGenerations;
import org.estafette.training.config.ChannelTerm;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.exchange.CentralExchange;
import org.estafette.training.exchange.PortPlan;
import org.estafette.training.files.ServedFiles;
import org.estafette.training.method.ConfiguredMailbox;
import org.estafette.training.monitor.FaultStatus;
import org.estafette.training.monitor.LiveRun;
import org.estafette.training.monitor.RunControl;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.monitor.RunView;
import org.estafette.training.run.PausableClock;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.estafette.training.security.OwnKeys;
import org.estafette.training.transport.ChannelSettings;
import org.estafette.training.transport.TensorPort;
import org.jspecify.annotations.Nullable;

/**
 * The role of a node that can host the run's actor: tensor port, fault injection, fencing
 * generation and cluster singleton. When the server starts is up to a second role, {@link
 * Coordinator} or {@link StandbyRole}.
 */
final class ServerRole extends Role {
  private static final Duration GENERATION_CHECK_INTERVAL = Duration.ofMillis(500);

  final TensorPort port;
  final Hosts hosts;
  final ServedFiles files;
  final GatewayRole gateway = new GatewayRole();
  final @Nullable FaultInjection faults;
  final CompletableFuture<RunResult> result = new CompletableFuture<>();

  private final long run;
  private final SleepInhibitor awake;
  private final Map<PeerId, List<HostInfo>> hostsOfWorkers = new ConcurrentHashMap<>();
  private final TrainingThreads drivers = new TrainingThreads();
  private final Object salvaging = new Object();
  private final RunParts parts;
  private final StateCheckpoints checkpoints;
  private final CompletableFuture<ActorRef<ServerMessage>> actor = new CompletableFuture<>();

  /** The live state of a run that is hosted on this node. */
  record Hosted(EventLog log, Origin origin, RunControl control) {}

  /**
   * Checks the settings and opens the tensor port.
   *
   * @param driver directory of a shared media driver; null to start one
   */
  ServerRole(
      long run,
      RunParts parts,
      StateCheckpoints checkpoints,
      String name,
      @Nullable Path driver,
      PortPlan plan) {
    this.run = run;
    this.parts = parts;
    this.checkpoints = checkpoints;
    RunConfig config = parts.config();
    ConfiguredMailbox.check(config); // Akka would only log an error in a user's class.
    Management.check(config.network().management(), config.network().security());
    this.files = ServedFiles.of(parts, folder());
    this.faults = FaultInjection.of(config, driver == null);
    ChannelConfig.Builder channel =
        ChannelSettings.driver(config, run, name)
            .termLength(ChannelTerm.termFor(config, parts.exchange().payloads().plainBytes()));
    if (driver != null) {
      channel.directory(driver).driver(ChannelConfig.Driver.ELSEWHERE);
    }
    this.port =
        new TensorPort(
            channel.build(),
            config.network().channel().advertise(),
            faults == null ? null : faults.activeFaults(),
            parts.exchange().payloads(),
            plan,
            why ->
                result.completeExceptionally(
                    new ChannelException("the tensor channel ended: " + why, null)));
    OwnKeys.announce(config.network().security(), Path.of(port.endpoint().directory()));
    this.hosts = new Hosts(port);
    this.awake = Platform.current().keepAwake();
  }

  @Override
  List<String> clusterRoles() {
    return List.of(FailoverNotice.SERVER);
  }

  private Path folder() {
    return checkpoints.folder().toAbsolutePath().resolveSibling("");
  }

  /** Serves the files before the server can be found, because a node asks for them next. */
  @Override
  void spawn(ActorContext<Runnable> guardian) {
    FileActor.spawn(guardian, files);
    if (faults != null) {
      RemotingCut.prepare(guardian.getSystem(), faults.activeFaults());
    }
  }

  /** Starts the run's clock and live status. */
  Hosted open(RunMonitor monitor, Origin origin, int workers) {
    if (faults != null) {
      checkpoints.diskFull(faults.activeFaults()::diskFull);
    }
    PausableClock clock = new PausableClock(monitor.now().seconds());
    LiveRun live =
        LiveRunFactory.begin(run, parts.config(), monitor, origin, workers, clock, result);
    RunControl control = new ActorRunControl(this::tell, result, faults, clock);
    return new Hosted(new EventLog(monitor, live, clock), origin, control);
  }

  /**
   * Claims the next generation and keeps renewing the claim. The run fails here once another server
   * has claimed a later generation, so a node that was frozen notices before the cluster tells it.
   */
  long claimGeneration(ActorSystem<?> system) throws IOException {
    String holder = NodeActorSystem.address(system) + ", process " + ProcessHandle.current().pid();
    ServerGenerations.Claim claim = checkpoints.claim(holder, run);
    Runnable renew =
        () -> {
          try {
            // A machine that is cut off cannot leave its heartbeats in a shared folder either.
            checkpoints.renewClaim(!port.isolated());
          } catch (ServerGenerations.SupersededException e) {
            result.completeExceptionally(e);
          } catch (IOException e) {
            // Checkpoints will fail too, and that is reported.
            system.log().debug("cannot access the epoch folder: {}", e.toString());
          }
        };
    NodeActorSystem.repeat(system, GENERATION_CHECK_INTERVAL, renew);
    return claim.generation();
  }

  Behavior<ServerMessage> runActor(
      Hosted hosted, @Nullable ServerState resume, long generation, boolean hasWorkers) {
    return RunActor.create(
        new RunActor.Setup(
            new RunActor.Setup.Start(run, resume, hosted.origin(), generation, hasWorkers),
            parts,
            port,
            hosted.log(),
            checkpoints,
            faults == null ? FaultHooks.NONE : faults,
            new RunActor.Setup.Ending(result, salvaging),
            hosts,
            files::servesData));
  }

  /**
   * Runs {@code behavior} once this is the oldest node with the server role.
   *
   * @param removalMargin delay after the previous host was removed; zero for the cluster's default
   */
  void startSingleton(
      ActorSystem<?> system, Behavior<ServerMessage> behavior, Duration removalMargin) {
    MailboxRegistry.get(system.classicSystem())
        .choose(() -> ConfiguredMailbox.create(parts.config()));
    SingletonActor<ServerMessage> singleton =
        SingletonActor.of(behavior, "server")
            .withSettings(
                ClusterSingletonSettings.create(system)
                    .withRole(FailoverNotice.SERVER)
                    .withRemovalMargin(removalMargin));
    if (parts.exchange() instanceof CentralExchange) {
      singleton = singleton.withProps(MailboxSelector.fromConfig("estafette-update-mailbox"));
    }
    actor.complete(ClusterSingleton.get(system).init(singleton));
  }

  /**
   * Spawns the actors of extensions, and those that inject faults, describe the run and announce
   * its end.
   */
  void startServices(ActorContext<?> guardian, Hosted hosted, ResumePosition position) {
    EventLog log = hosted.log();
    NodeExtension.Serving serving =
        new NodeExtension.Serving(
            guardian,
            run,
            parts,
            port,
            hosts,
            hostsOfWorkers,
            drivers,
            log,
            why -> tell(new ServerMessage.StopRun(new RunEnd.Other(why))));
    Extensions.all(NodeExtension.class).forEach(extension -> extension.serve(serving));
    if (faults != null) {
      faults.reach(hosts, hostsOfWorkers, gateway::guestNames);
      long lastFault = log.live().faults().stream().mapToLong(FaultStatus::id).max().orElse(0);
      faults.begin(guardian, log.clock(), position, port, lastFault + 1);
    }
    RunDescription description =
        RunDescription.of(
            run, checkpoints.firstRun(), parts, port.endpoint(), port.keys(), guardian.getSystem());

    guardian.spawn(
        RouteService.create(
            run,
            parts.config(),
            BufferRoom.of(parts.config(), port.endpoint(), guardian.getSystem()),
            gateway::openOnDemand),
        RouteService.NAME);
    guardian.spawn(DescriptionActor.create(description), DescriptionActor.NAME);
    FailoverNotice.announce(guardian, result);
    gateway.serve(
        guardian,
        new GatewayRun(
            parts.config(),
            description,
            guardian.getSystem(),
            new CompletableFuture<>(),
            port,
            hosts,
            files,
            log,
            result),
        folder());
  }

  /**
   * Starts the run's management at this node, and tells the other nodes where it is.
   *
   * @param workers number of workers on this node, which train on {@code threads}
   * @return its URL; null if it is disabled
   */
  @Nullable String manage(
      Node node, RunView view, RunControl control, TrainingThreads threads, int workers) {
    NodeResources resources =
        new NodeResources(run, new NodeWorkers(parts, threads, workers, false), port);
    String url =
        node.manage(() -> resources, checks -> ManagedNode.run(checks, checks, view, control));
    if (url != null) {
      ManagementLocator.announce(node.system(), url);
    }
    return url;
  }

  /** Sends a message to the run's actor as soon as the singleton has been started. */
  void tell(ServerMessage message) {
    actor.thenAccept(to -> to.tell(message));
  }

  @Override
  void workerDied(String key, int status) {
    hosts.died(key, status); // The run's actor may be waiting for that host.
    tell(new ServerMessage.Died(key, status));
  }

  @Override
  void closing() {
    if (faults != null) {
      faults.end(); // An injected fault could block the shutdown.
    }
  }

  @Override
  void release() {
    awake.close();
    NodeWorkers.end(drivers);
    files.close();
    // A large checkpoint takes longer than the node waits for its actors.
    synchronized (salvaging) {
      port.close();
    }
  }
}
