package org.estafette.actor.cluster;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.estafette.actor.chaos.ProcessKiller;
import org.estafette.actor.config.ConfigException;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.control.DownedNode;
import org.estafette.actor.control.Origin;
import org.estafette.actor.discovery.PortInUseException;
import org.estafette.actor.monitor.RunControl;
import org.estafette.actor.monitor.RunMonitor;
import org.estafette.actor.monitor.RunView;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.actor.run.StateCheckpoints;
import org.estafette.actor.run.TrainingParts;
import org.estafette.actor.server.ResumePosition;
import org.estafette.actor.server.RunActor;
import org.estafette.actor.server.RunResult;
import org.estafette.actor.transport.TensorPort;
import org.estafette.actor.worker.ErrorFeedbackFile;
import org.estafette.actor.worker.TrainingThreads;
import org.estafette.actor.worker.WorkerSetup;
import org.estafette.actor.worker.WorkerSpawner;
import org.estafette.algorithm.server.ServerState;
import org.jspecify.annotations.Nullable;

/**
 * The node that starts a cluster and its run. It hosts the run's actor, the media driver of its
 * machine, and any number of workers.
 */
public final class Coordinator implements AutoCloseable {
  private final ActorSystem<Void> system;
  private final long run;
  private final RunHost host;
  private final RunHost.Hosted hosted;
  private final NodeManagement management;
  private final TrainingThreads threads = new TrainingThreads();
  private final CompletableFuture<Void> begun = new CompletableFuture<>();
  private final CompletableFuture<Void> managed = new CompletableFuture<>();
  private final boolean hasSeeds;
  private final double startSeconds;

  /**
   * What to run.
   *
   * @param run number of the run
   * @param parts of the run
   * @param monitor tracks its progress
   * @param checkpoints of the run
   * @param resume state to resume from; null for a new run
   * @param localWorkers workers in this JVM
   * @param moreWorkers workers expected from other JVMs
   * @param origin name and folder of the run
   */
  public record Plan(
      long run,
      TrainingParts parts,
      RunMonitor monitor,
      StateCheckpoints checkpoints,
      @Nullable ServerState resume,
      int localWorkers,
      int moreWorkers,
      Origin origin) {
    /** A run that writes no configuration. */
    public Plan(
        long run,
        TrainingParts parts,
        RunMonitor monitor,
        StateCheckpoints checkpoints,
        @Nullable ServerState resume,
        int localWorkers,
        int moreWorkers) {
      this(
          run,
          parts,
          monitor,
          checkpoints,
          resume,
          localWorkers,
          moreWorkers,
          Origin.none(parts.config().name()));
    }
  }

  private Coordinator(Plan plan, RunHost host) {
    this.run = plan.run();
    this.host = host;
    RunConfig config = plan.parts().config();
    this.hasSeeds = !config.cluster().join().isEmpty();
    this.startSeconds = plan.monitor().now().seconds();
    this.hosted =
        host.open(plan.monitor(), plan.origin(), plan.localWorkers() + plan.moreWorkers());
    this.system =
        NodeActorSystem.start(
            guardian(plan),
            config,
            config.cluster().host(),
            config.cluster().port(),
            List.of("server", "worker"));
    DownedNode.watch(system, host.result);
    try {
      this.management =
          NodeManagement.ofRun(
              system,
              config,
              new WorkerNode.Parts(
                  plan.run(), plan.parts(), host.port, threads, plan.localWorkers()),
              hosted.live(),
              hosted.control());
    } catch (RuntimeException e) {
      NodeActorSystem.end(system);
      throw e;
    }
    managed.complete(null);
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
      throw new ConfigException(
          "estafette.workers.count = "
              + config.workers().count()
              + " with strategy = "
              + config.strategy()
              + " (expected at most "
              + WorkerMessage.LiveWorkers.MAX_WORKERS
              + " because each worker must know all others; a simulated run may have more)");
    }
    int expected =
        WorkerSpawner.expectedUpdates(
            config, plan.localWorkers(), plan.localWorkers() + plan.moreWorkers());
    String name = "run-" + Long.toHexString(plan.run());
    RunHost host = new RunHost(plan.run(), plan.parts(), plan.checkpoints(), name, null, expected);
    try {
      host.port.history().begin(config, plan.run(), "run", plan.origin().historyFolder());
      return new Coordinator(plan, host);
    } catch (RuntimeException e) {
      host.port.close();
      throw e;
    }
  }

  /** Tells the guardian that this node may start its run. */
  private record Begin() {}

  private Behavior<Void> guardian(Plan plan) {
    Behavior<Object> guardian =
        Behaviors.setup(context -> {
          ActorRef<Object> self = context.getSelf();
          // Management starts first, so nothing trains yet if its port turns out to be in use.
          Runnable begin = () -> managed.thenRun(() -> self.tell(new Begin()));
          if (hasSeeds) {
            context.spawn(
                ClusterBootstrap.create(
                    plan.parts().config(), begin, host.result::completeExceptionally),
                "bootstrap");
          } else {
            NodeActorSystem.formCluster(context.getSystem());
            begin.run();
          }
          return Behaviors.receiveMessage(m -> begin(context, plan));
        });
    return guardian.narrow();
  }

  private Behavior<Object> begin(ActorContext<Object> context, Plan plan) {
    long epoch;
    try {
      epoch = host.claimEpoch(context.getSystem());
    } catch (IOException e) {
      host.result.completeExceptionally(e);
      return Behaviors.same();
    }
    host.startSingleton(
        context.getSystem(), host.runActor(hosted, plan.resume(), epoch), Duration.ZERO);
    host.startServices(context, hosted, new ResumePosition(startSeconds, 0));
    for (int i = 0; i < plan.localWorkers(); i++) {
      WorkerSpawner.spawn(
          context, new WorkerSetup("local-" + i, i, run, plan.parts(), host.port, threads));
    }
    begun.complete(null);
    return watchWorkers(plan, plan.localWorkers(), false);
  }

  /** Stops the run when its last worker has terminated, unless remote workers are expected. */
  private Behavior<Object> watchWorkers(Plan plan, int running, boolean anyFailed) {
    return Behaviors.receive(Object.class)
        .onSignal(
            Terminated.class,
            t -> {
              boolean failed = anyFailed || t instanceof ChildFailed;
              if (running == 1 && plan.moreWorkers() == 0) {
                // A user's training process may simply have run out of data.
                stop(
                    plan.parts().trainers().trainsInProcesses() && !failed
                        ? RunActor.FINISHED
                        : "all workers have ended; see the log for why");
              }
              return watchWorkers(plan, running - 1, failed);
            })
        .build();
  }

  /** Where other nodes join: {@code host:port}. */
  public String address() {
    return NodeActorSystem.address(system);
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
    return host.result.copy();
  }

  /** The run's current progress. */
  public RunMonitor.Snapshot now() {
    return hosted.monitor().now();
  }

  /** Asks the run to checkpoint and end; {@link #result} follows. */
  public void stop(String reason) {
    if (hasSeeds && !begun.isDone()) {
      host.result.complete(new RunResult(reason, null, "")); // It may never start.
    } else {
      tell(new ServerMessage.StopRun(reason));
    }
  }

  /** URL of this node's management, without a trailing slash; null if it has none. */
  public @Nullable String management() {
    return management.url();
  }

  /** Status of the run. */
  public RunView view() {
    return hosted.live();
  }

  /** Commands to the run. */
  public RunControl control() {
    return hosted.control();
  }

  /** Sets how injected faults kill worker processes. */
  public void processes(ProcessKiller killer) {
    if (host.faults != null) {
      host.faults.processes(killer);
    }
  }

  void tell(ServerMessage message) {
    host.tell(message);
  }

  /**
   * Reports that a worker's process has died, before the cluster notices.
   *
   * @param status its exit status
   */
  public void died(String key, int status) {
    tell(new ServerMessage.Died(key, status));
    NodeActorSystem.down(system, NodeActorSystem.roleOf(key));
  }

  /** For tests. */
  ActorSystem<?> system() {
    return system;
  }

  /** For tests. */
  TensorPort port() {
    return host.port;
  }

  /** Leaves the cluster and frees the channel. */
  @Override
  public void close() {
    management.close();
    host.terminate(system);
    if (!threads.end(20)) {
      system.log().warn("a training thread did not end in {}", Duration.ofSeconds(20));
    }
    host.port.close();
    if (host.result.state() == CompletableFuture.State.SUCCESS) {
      ErrorFeedbackFile.delete(run);
    }
  }
}
