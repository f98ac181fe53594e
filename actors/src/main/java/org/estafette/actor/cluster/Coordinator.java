package org.estafette.actor.cluster;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.ActorContext;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.estafette.actor.chaos.ProcessKiller;
import org.estafette.actor.control.Origin;
import org.estafette.actor.discovery.PortInUseException;
import org.estafette.actor.protocol.NodeFacts;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.actor.server.ResumePosition;
import org.estafette.actor.server.RunResult;
import org.estafette.actor.worker.TrainingThreads;
import org.estafette.actor.worker.WorkerListener;
import org.estafette.actor.worker.WorkerSetup;
import org.estafette.actor.worker.WorkerSpawner;
import org.estafette.algorithm.server.ServerState;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.exchange.PortPlan;
import org.estafette.training.memory.LocalHosts;
import org.estafette.training.monitor.RunControl;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.monitor.RunView;
import org.estafette.training.run.RunExtension;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.estafette.training.transport.TensorPort;
import org.jspecify.annotations.Nullable;

/**
 * The role that starts a cluster and its run: the first server, and any number of workers in the
 * same JVM. It is also the handle with which a program watches and controls that run, so it holds
 * its {@link Node}.
 */
public final class Coordinator extends Role implements AutoCloseable {
  private final Plan plan;
  private final ServerRole server;
  private final ServerRole.Hosted hosted;
  private final TrainingThreads threads = new TrainingThreads();
  private final List<Runnable> onRelease = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Void> begun = new CompletableFuture<>();
  private final CompletableFuture<Void> managed = new CompletableFuture<>();
  private final boolean hasSeeds;
  private final double startSeconds;
  private final Node node;
  private volatile boolean stopping;
  // Used by the guardian's thread only.
  private int endedWorkers;
  private boolean anyFailed;

  /** The names of the watched actors that serve workers, for the message if one fails. */
  private final Map<ActorRef<?>, String> helpers = new HashMap<>();

  /**
   * What to run.
   *
   * @param resume state to resume from, whose vectors the run takes over; null for a new run
   * @param localWorkers workers in this JVM; unless it is 0, the parts' {@linkplain
   *     RunParts#localHosts hosts} take their place
   * @param moreWorkers workers expected from other JVMs
   */
  public record Plan(
      long run,
      RunParts parts,
      RunMonitor monitor,
      StateCheckpoints checkpoints,
      @Nullable ServerState resume,
      int localWorkers,
      int moreWorkers,
      Origin origin) {

    private Optional<LocalHosts> hosts() {
      return parts.localHosts().filter(_ -> localWorkers > 0);
    }

    /** The number of workers in this JVM that hold the whole model. */
    private int wholeWorkers() {
      return hosts().isPresent() ? 0 : localWorkers;
    }
  }

  private Coordinator(Plan plan, ServerRole server) {
    RunConfig config = plan.parts().config();
    this.plan = plan;
    this.server = server;
    this.hasSeeds = !config.network().cluster().join().isEmpty();
    try {
      server.port.history().begin(config, plan.run(), "run", plan.origin().historyFolder());
      this.startSeconds = plan.monitor().now().seconds();
      this.hosted =
          server.open(plan.monitor(), plan.origin(), plan.localWorkers() + plan.moreWorkers());
    } catch (RuntimeException e) {
      server.release();
      throw e;
    }
    // Last, because the node calls this role from its own threads.
    this.node =
        Node.start(
            config,
            config.network().cluster().host(),
            FormerPort.choose(config.network().cluster(), plan.checkpoints().folder()),
            server.result,
            List.of(server, server.gateway, this));
  }

  /**
   * Starts a cluster.
   *
   * @throws org.estafette.channel.ChannelException if the tensor channel cannot be opened
   * @throws PortInUseException if the control or management port is in use
   * @throws ConfigException if the mailbox's policy cannot be used, or there are too many workers
   */
  public static Coordinator start(Plan plan) {
    RunConfig config = plan.parts().config();
    if (config.withoutServer()
        && config.workers().count() > WorkerMessage.LiveWorkers.MAX_WORKERS) {
      throw ConfigException.formatted(
          "estafette.workers.count = %s with strategy = %s (expected at most %s because each"
              + " worker must know all others; a simulated run may have more)",
          config.workers().count(), config.strategy(), WorkerMessage.LiveWorkers.MAX_WORKERS);
    }
    if (plan.localWorkers() > 0) {
      Extensions.all(RunExtension.class).forEach(extension -> extension.checkLocal(config));
    }
    PortPlan port =
        plan.parts().exchange().port(plan.localWorkers(), plan.localWorkers() + plan.moreWorkers());
    String name = "run-" + Long.toHexString(plan.run());
    return new Coordinator(
        plan, new ServerRole(plan.run(), plan.parts(), plan.checkpoints(), name, null, port));
  }

  @Override
  List<String> clusterRoles() {
    return List.of(WorkerRole.CLUSTER_ROLE);
  }

  @Override
  void spawn(ActorContext<Runnable> guardian) {
    ActorRef<Runnable> tasks = guardian.getSelf();
    // Management starts first, so nothing trains yet if its port turns out to be in use.
    Runnable begin = () -> managed.thenRun(() -> tasks.tell(() -> begin(guardian)));
    if (hasSeeds) {
      guardian.spawn(
          ClusterBootstrap.create(
              plan.parts().config(), begin, server.result::completeExceptionally),
          "bootstrap");
    } else {
      NodeActorSystem.formCluster(guardian.getSystem());
      begin.run();
    }
  }

  @Override
  void started(Node started) {
    server.manage(started, hosted.log().live(), hosted.control(), threads, plan.wholeWorkers());
    managed.complete(null);
  }

  private void begin(ActorContext<Runnable> guardian) {
    long generation;
    try {
      generation = server.claimGeneration(guardian.getSystem());
    } catch (IOException e) {
      server.result.completeExceptionally(e);
      return;
    }
    FormerPort.remember(plan.checkpoints().folder(), NodeActorSystem.address(guardian.getSystem()));
    server.startSingleton(
        guardian.getSystem(),
        server.runActor(
            hosted, plan.resume(), generation, plan.localWorkers() + plan.moreWorkers() > 0),
        Duration.ZERO);
    server.startServices(guardian, hosted, new ResumePosition(startSeconds, 0));
    NodeFacts facts = LocalFacts.of(plan.parts(), "same process", false);

    for (int i = 0; i < plan.wholeWorkers(); i++) {
      WorkerSetup worker =
          new WorkerSetup(
              "local-" + i,
              i,
              plan.run(),
              plan.parts(),
              server.port,
              threads,
              facts,
              WorkerListener.NONE);
      WorkerSpawner.spawn(guardian, NodeExtension.placed(worker, true));
    }

    if (plan.localWorkers() > 0) {

      NodeExtension.Local local =
          new NodeExtension.Local(
              guardian,
              plan.run(),
              plan.parts(),
              server.port,
              facts,
              (actor, what) -> {
                helpers.put(actor, what);
                guardian.watch(actor);
              },
              why -> stop(new RunEnd.Other(why)),
              onRelease::add);
      try {
        Extensions.all(NodeExtension.class).forEach(extension -> extension.startHosts(local));
      } catch (RuntimeException e) {
        server.result.completeExceptionally(e);
        return;
      }
    }
    begun.complete(null);
  }

  /** Stops the run when its last worker has terminated, unless remote workers are expected. */
  @Override
  void terminated(Terminated worker) {
    if (stopping) {
      return; // A script that ends at the same signal has not finished the run.
    }
    if (helpers.containsKey(worker.getRef())) {
      if (worker instanceof ChildFailed failed) {
        stop(new RunEnd.Other(helpers.get(worker.getRef()) + " has failed: " + failed.cause()));
      }
      return;
    }
    endedWorkers++;
    anyFailed |= worker instanceof ChildFailed;
    LocalHosts hosts = plan.hosts().orElse(null);
    if (hosts != null) {
      if (endedWorkers == hosts.count() && !othersHaveHosts()) {
        stop(new RunEnd.Other("all " + hosts.noun() + "s have ended; see the log for why"));
      }
    } else if (endedWorkers == plan.localWorkers() && plan.moreWorkers() == 0) {
      // A user's training process may simply have run out of data.
      stop(
          plan.parts().engine().runsPrograms() && !anyFailed
              ? RunEnd.FINISHED
              : new RunEnd.Other("all workers have ended; see the log for why"));
    }
  }

  /** Whether other nodes have hosts, or may still bring some through the gateway. */
  private boolean othersHaveHosts() {
    return plan.parts().config().network().gateway().open()
        || server.hosts.all().stream().anyMatch(host -> !host.key().startsWith("local-"));
  }

  @Override
  void release() {
    onRelease.forEach(Runnable::run);
    NodeWorkers.end(threads);
  }

  /** Where other nodes join: {@code host:port}. */
  public String address() {
    return node.address();
  }

  /**
   * Completed when the run starts. If the cluster has another run already, {@link #result} fails
   * instead.
   */
  public CompletableFuture<Void> begun() {
    return begun.copy();
  }

  /** Completed when the run has ended and its last checkpoint is written. */
  public CompletableFuture<RunResult> result() {
    return node.result();
  }

  public RunMonitor.Snapshot now() {
    return hosted.log().monitor().now();
  }

  /** Asks the run to checkpoint and end; {@link #result} follows. */
  @Override
  public void stop(RunEnd end) {
    thaw();
    if (hasSeeds && !begun.isDone()) {
      server.result.complete(new RunResult(end, null, "")); // It may never start.
    } else {
      tell(new ServerMessage.StopRun(end));
    }
  }

  /** Interrupts the run after the rounds in progress, or after {@code cluster.leave-within}. */
  public void stopAfterRounds() {
    thaw();
    stopping = true;
    tell(new ServerMessage.StopAfterRounds());
  }

  /** Waits until each Prometheus has seen the run's end. {@link #close} does that too, silently. */
  public void awaitLastScrapes() {
    node.awaitLastScrapes();
  }

  /** URL of this node's management, without a trailing slash; null if it has none. */
  public @Nullable String management() {
    return node.management();
  }

  public RunView view() {
    return hosted.log().live();
  }

  public RunControl control() {
    return hosted.control();
  }

  public void processes(ProcessKiller killer) {
    if (server.faults != null) {
      server.faults.processes(killer);
    }
  }

  void tell(ServerMessage message) {
    server.tell(message);
  }

  public void died(String key, int status) {
    node.died(key, status);
  }

  ActorSystem<?> system() {
    return node.system();
  }

  GatewayRole gateway() {
    return server.gateway;
  }

  TensorPort port() {
    return server.port;
  }

  /** Thaws a server that a fault has frozen, so that it can take the command to stop. */
  public void thaw() {
    server.closing();
  }

  public long leased() {
    return port().leased();
  }

  /** Leaves the cluster and frees the channel. */
  @Override
  public void close() {
    node.close();
  }
}
