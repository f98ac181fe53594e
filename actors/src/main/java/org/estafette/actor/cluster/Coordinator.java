package org.estafette.actor.cluster;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.MailboxSelector;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.ClusterSingleton;
import akka.cluster.typed.ClusterSingletonSettings;
import akka.cluster.typed.JoinSeedNodes;
import akka.cluster.typed.SingletonActor;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.estafette.actor.chaos.ProcessKiller;
import org.estafette.actor.chaos.RunFaults;
import org.estafette.actor.checkpoint.FencingEpochs;
import org.estafette.actor.config.ConfigException;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.control.DownedNode;
import org.estafette.actor.control.RunContext;
import org.estafette.actor.discovery.PortInUseException;
import org.estafette.actor.mailbox.MailboxRegistry;
import org.estafette.actor.monitor.LiveRun;
import org.estafette.actor.monitor.RunControl;
import org.estafette.actor.monitor.RunMonitor;
import org.estafette.actor.monitor.RunView;
import org.estafette.actor.protocol.RunDescription;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;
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
import org.estafette.actor.worker.KeptErrors;
import org.estafette.actor.worker.TrainingThreads;
import org.estafette.actor.worker.WorkerSetup;
import org.estafette.actor.worker.WorkerSpawner;
import org.estafette.algorithm.server.ServerState;
import org.estafette.channel.ChannelException;
import org.jspecify.annotations.Nullable;

/**
 * The node that starts a cluster and its run. It has the run's actor, the media driver of its
 * machine, and any number of workers.
 */
public final class Coordinator implements AutoCloseable {
  private final ActorSystem<Void> system;
  private final long run;
  private final TensorPort port;
  private final NodeManagement management;
  private final RunMonitor monitor;
  private final CompletableFuture<RunResult> result;
  private final TrainingThreads threads = new TrainingThreads();
  private final CompletableFuture<ActorRef<ServerMessage>> server = new CompletableFuture<>();
  private final CompletableFuture<Void> begun = new CompletableFuture<>();
  private final CompletableFuture<Void> managed = new CompletableFuture<>();
  private final boolean founding;
  private final LiveRun live;
  private final RunControl control;
  private final RunClock clock;
  private final double begins;
  private final @Nullable RunFaults faults;

  /**
   * What to run.
   *
   * @param run number of the run
   * @param factory creates the parts of the run
   * @param monitor follows it
   * @param checkpoints of the run
   * @param resume state to resume from; null for a new run
   * @param localWorkers workers in this JVM
   * @param moreWorkers workers expected from other JVMs
   * @param home name and folder of the run
   */
  public record Plan(
      long run,
      RunFactory factory,
      RunMonitor monitor,
      RunCheckpoints checkpoints,
      @Nullable ServerState resume,
      int localWorkers,
      int moreWorkers,
      RunContext home) {
    /** A run that writes no configuration. */
    public Plan(
        long run,
        RunFactory factory,
        RunMonitor monitor,
        RunCheckpoints checkpoints,
        @Nullable ServerState resume,
        int localWorkers,
        int moreWorkers) {
      this(
          run,
          factory,
          monitor,
          checkpoints,
          resume,
          localWorkers,
          moreWorkers,
          RunContext.none(factory.config().name()));
    }
  }

  private Coordinator(Plan plan, TensorPort port, @Nullable RunFaults faults) {
    this.run = plan.run();
    this.port = port;
    this.faults = faults;
    this.monitor = plan.monitor();
    this.result = new CompletableFuture<>();
    RunConfig config = plan.factory().config();
    this.founding = !config.cluster().join().isEmpty();
    this.begins = plan.monitor().now().seconds();
    this.clock = new RunClock(begins);
    if (faults != null) {
      plan.checkpoints().diskFull(faults.activeFaults()::diskFull);
    }
    this.live =
        LiveRunFactory.begin(
            plan.run(),
            plan.factory(),
            monitor,
            plan.home(),
            plan.localWorkers() + plan.moreWorkers(),
            clock,
            result);
    this.control = new ActorRunControl(this::tell, result, faults, clock);
    this.system =
        NodeActorSystem.start(
            guardian(clock, plan),
            config,
            config.cluster().host(),
            config.cluster().port(),
            List.of("server", "worker"));
    DownedNode.watch(system, result);
    try {
      this.management =
          NodeManagement.ofRun(
              system,
              config,
              new WorkerNode.Parts(plan.run(), plan.factory(), port, threads, plan.localWorkers()),
              live,
              control);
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
   * @throws PortInUseException if the control port, or management's, is taken
   * @throws ConfigException if the mailbox's policy cannot be used, or there are too many workers
   */
  public static Coordinator start(Plan plan) {
    RunConfig config = plan.factory().config();
    if (config.withoutServer() && config.workers().count() > WorkerMessage.LiveWorkers.MOST) {
      throw new ConfigException(
          "estafette.workers.count = "
              + config.workers().count()
              + " with strategy = "
              + config.strategy()
              + " (expected at most "
              + WorkerMessage.LiveWorkers.MOST
              + " where each worker knows all others; a simulated run may have more)");
    }
    // Akka would only log that a class of the user's own is wrong.
    plan.factory().checkMailbox();
    NodeManagement.check(config);
    int expected =
        WorkerSpawner.expectedUpdates(
            plan.factory(), plan.localWorkers(), plan.localWorkers() + plan.moreWorkers());
    CompletableFuture<String> lost = new CompletableFuture<>();
    RunFaults faults = RunFaults.of(config);
    TensorPort port =
        new TensorPort(
            ChannelSettings.own(config, plan.run(), "run-" + Long.toHexString(plan.run())),
            config.channel().advertise(),
            faults == null ? null : faults.activeFaults(),
            plan.factory().payloads(),
            expected,
            lost::complete);
    try {
      port.history().begin(config, plan.run(), "run", plan.home().historyFolder());
      Coordinator coordinator = new Coordinator(plan, port, faults);
      lost.thenAccept(why ->
          coordinator.result.completeExceptionally(
              new ChannelException("the tensor channel ended: " + why, null)));
      return coordinator;
    } catch (RuntimeException e) {
      port.close();
      throw e;
    }
  }

  /** Tells the guardian that this node may start its run. */
  private record Begin() {}

  /** Claims the run's next epoch. */
  private RunSetup claimed(ActorSystem<?> at, RunClock clock, Plan plan) throws IOException {
    FencingEpochs.Claim claim = plan.checkpoints().claim(FailoverNotice.holder(at), plan.run());
    EpochMonitor.begin(at, claim, result::completeExceptionally);
    return new RunSetup(
        plan.run(),
        plan.factory(),
        port,
        plan.monitor(),
        plan.checkpoints(),
        plan.resume(),
        live,
        clock,
        faults == null ? FaultHooks.NONE : faults,
        plan.home(),
        claim.epoch(),
        result);
  }

  private Behavior<Void> guardian(RunClock clock, Plan plan) {
    RunConfig config = plan.factory().config();
    return Behaviors.<Object>setup(
            context -> {
              ActorRef<Object> self = context.getSelf();
              Cluster cluster = Cluster.get(context.getSystem());
              if (config.cluster().join().isEmpty()) {
                cluster.manager().tell(new JoinSeedNodes(List.of(cluster.selfMember().address())));
                whenManaged(() -> self.tell(new Begin()));
              } else {
                context.spawn(
                    ClusterBootstrap.create(
                        config,
                        () -> whenManaged(() -> self.tell(new Begin())),
                        result::completeExceptionally),
                    "founding");
              }
              int[] left = {plan.localWorkers()};
              boolean[] failed = {false};
              return Behaviors.receive(Object.class)
                  .onMessage(
                      Begin.class,
                      m -> {
                        try {
                          begin(context, claimed(context.getSystem(), clock, plan), plan);
                        } catch (IOException e) {
                          result.completeExceptionally(e);
                        }
                        return Behaviors.same();
                      })
                  .onSignal(
                      Terminated.class,
                      t -> {
                        left[0]--;
                        failed[0] |= t instanceof ChildFailed;
                        if (left[0] == 0 && plan.moreWorkers() == 0) {
                          // Processes of the user's own may have had enough of their data.
                          stop(
                              plan.factory().trainsInProcesses() && !failed[0]
                                  ? RunActor.FINISHED
                                  : "all workers have ended; see the log for why");
                        }
                        return Behaviors.same();
                      })
                  .build();
            })
        .narrow();
  }

  /**
   * Nothing trains before management is up: where its port is taken, the node can still be closed.
   */
  private void whenManaged(Runnable then) {
    managed.thenRun(then);
  }

  private void begin(ActorContext<Object> context, RunSetup setup, Plan plan) {
    MailboxRegistry.get(Adapter.toClassic(context.getSystem())).choose(plan.factory()::newMailbox);
    server.complete(
        ClusterSingleton.get(context.getSystem())
            .init(
                singleton(setup)
                    .withSettings(
                        ClusterSingletonSettings.create(context.getSystem()).withRole("server"))));
    if (faults != null) {
      faults.begin(
          context, clock, new ResumePosition(begins, 0), port, LiveRunFactory.nextFault(live));
    }
    RunDescription description =
        RunDescription.of(
            plan.run(), plan.factory().config(), port.endpoint(), port.keys(), context.getSystem());
    context.spawn(RunInfoActor.create(() -> description), RunInfoActor.NAME);
    FailoverNotice.announce(context, result);
    for (int i = 0; i < plan.localWorkers(); i++) {
      String key = "local-" + i;
      WorkerSetup own = new WorkerSetup(key, i, plan.run(), plan.factory(), port, threads);
      WorkerSpawner.spawn(context, own);
    }
    begun.complete(null);
  }

  private static SingletonActor<ServerMessage> singleton(RunSetup setup) {
    SingletonActor<ServerMessage> run = SingletonActor.of(RunActor.create(setup), "server");
    return setup.factory().config().withoutServer()
        ? run
        : run.withProps(MailboxSelector.fromConfig("estafette-update-mailbox"));
  }

  /** Where other nodes join: {@code host:port}. */
  public String address() {
    var address = Cluster.get(system).selfMember().address();
    return address.host().get() + ":" + address.port().get();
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
    return result.copy();
  }

  /** Where the run stands. */
  public RunMonitor.Snapshot now() {
    return monitor.now();
  }

  /** Asks the run to checkpoint and end; {@link #result} follows. */
  public void stop(String reason) {
    if (founding && !begun.isDone()) {
      result.complete(new RunResult(reason, null, "")); // It may never start.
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
    return live;
  }

  /** Commands to the run. */
  public RunControl control() {
    return control;
  }

  /** Sets what kills the processes of workers, for faults. */
  public void processes(ProcessKiller killer) {
    if (faults != null) {
      faults.processes(killer);
    }
  }

  /** Sends at once, or when the run's actor is up. */
  void tell(ServerMessage message) {
    server.thenAccept(to -> to.tell(message));
  }

  /**
   * Reports that a worker's process has died, before the cluster notices.
   *
   * @param status its exit status
   */
  public void died(String key, int status) {
    tell(new ServerMessage.Died(key, status));
    DeadNodeDowning.remove(system, DeadNodeDowning.roleOf(key));
  }

  /** For tests. */
  ActorSystem<?> system() {
    return system;
  }

  /** For tests. */
  TensorPort port() {
    return port;
  }

  /** Leaves the cluster and frees the channel. */
  @Override
  public void close() {
    management.close();
    if (faults != null) {
      faults.end();
    }
    NodeActorSystem.end(system);
    if (!threads.end(20)) {
      system.log().warn("a training thread did not end in {}", Duration.ofSeconds(20));
    }
    port.close();
    if (result.isDone() && !result.isCompletedExceptionally()) {
      KeptErrors.delete(run);
    }
  }
}
