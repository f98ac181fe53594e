package org.estafette.actor.cluster;

import akka.actor.Address;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.JoinSeedNodes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.estafette.actor.chaos.StandbyFaults;
import org.estafette.actor.control.Dismissal;
import org.estafette.actor.control.Origin;
import org.estafette.actor.discovery.HostPort;
import org.estafette.actor.discovery.PortInUseException;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.server.ResumePosition;
import org.estafette.actor.server.RunResult;
import org.estafette.actor.worker.TrainingThreads;
import org.estafette.algorithm.server.ServerState;
import org.estafette.notice.Notice;
import org.estafette.training.checkpoint.HeartbeatFile;
import org.estafette.training.config.RunConfig;
import org.estafette.training.exchange.PortPlan;
import org.estafette.training.monitor.RunControl;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.monitor.RunView;
import org.estafette.training.record.Metric;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.jspecify.annotations.Nullable;

/**
 * The role of standing by for the server. The node joins a cluster, and when it is the oldest
 * standby, it takes over the run: claims the next generation and resumes from the newest valid
 * checkpoint. All standby nodes need access to the run's folder, on the same machine or a shared
 * file system.
 */
public final class StandbyRole extends Role {
  /** Can be short, because the previous server is fenced off and can no longer write. */
  private static final Duration REMOVAL_MARGIN = Duration.ofMillis(100);

  private final Plan plan;
  private final ServerRole server;
  private final HeartbeatFile heartbeat;
  private final CountDownLatch stopping = new CountDownLatch(1);
  private final CompletableFuture<TakenOver> takenOver = new CompletableFuture<>();

  /**
   * What the node needs from the start.
   *
   * @param join comma-separated {@code host:port} of cluster nodes; empty to form a new cluster
   * @param port for control messages, 0 for a free one
   * @param driver directory of a shared media driver; null to start one
   * @param roles cluster roles in addition to the server role
   * @param successor called once when the server starts here, on an actor's thread
   */
  public record Plan(
      long run,
      RunParts parts,
      StateCheckpoints checkpoints,
      String join,
      int port,
      @Nullable Path driver,
      List<String> roles,
      Successor successor) {}

  /** Opens the run's folder for a new server. */
  public interface Successor {
    /**
     * Called before the server starts here.
     *
     * @throws IOException if the run's folder cannot be read or written; the node then ends
     */
    TakeoverState succeed(long generation) throws IOException;

    /** Whether the run has ended, and there is nothing to take over. */
    boolean over();
  }

  /**
   * What a server resumes with.
   *
   * @param monitor has the counts of the run's earlier part
   * @param resume state of the newest checkpoint; null if there is none
   * @param position the previous server's last position
   */
  public record TakeoverState(
      RunMonitor monitor, @Nullable ServerState resume, Origin origin, ResumePosition position) {}

  /** The run whose server this node has taken over. */
  public record TakenOver(long generation, RunMonitor monitor, RunView view, RunControl control) {}

  private StandbyRole(Plan plan, ServerRole server) {
    this.plan = plan;
    this.server = server;
    this.heartbeat = new HeartbeatFile(plan.checkpoints().folder(), System::nanoTime);
  }

  /**
   * Starts a node that joins the cluster and stands by.
   *
   * @throws org.estafette.channel.ChannelException if the tensor channel cannot be opened
   */
  public static Node start(Plan plan) {
    RunConfig config = plan.parts().config();
    String name = "server-" + Long.toHexString(plan.run()) + "-" + ProcessHandle.current().pid();
    PortPlan port = plan.parts().exchange().port(0, config.workers().count());
    ServerRole server =
        new ServerRole(plan.run(), plan.parts(), plan.checkpoints(), name, plan.driver(), port);
    try {
      Path history = plan.checkpoints().folder().toAbsolutePath().resolveSibling("history");
      server.port.history().begin(config, plan.run(), "server", history);
    } catch (RuntimeException e) {
      server.release();
      throw e;
    }
    return Node.start(
        config,
        config.network().cluster().host(),
        plan.port(),
        server.result,
        List.of(server, server.gateway, new StandbyRole(plan, server)));
  }

  @Override
  List<String> clusterRoles() {
    List<String> roles = new ArrayList<>(plan.roles());
    roles.add(Dismissal.ROLE);
    if (server.faults != null) {
      roles.add(StandbyFaults.ROLE);
    }
    return roles;
  }

  @Override
  void spawn(ActorContext<Runnable> guardian) {
    Cluster cluster = Cluster.get(guardian.getSystem());
    cluster.manager().tell(new JoinSeedNodes(seeds(cluster)));
    guardian.spawn(FailoverNotice.standby(why -> endUnlessServing(RunEnd.parse(why))), "standby");
    Dismissal.listen(
        guardian, _ -> endUnlessServing(new RunEnd.Other("this standby was told to leave")));
    if (server.faults != null) {
      StandbyFaults.listen(guardian, server.faults);
    }
    server.startSingleton(
        guardian.getSystem(),
        Behaviors.setup(c -> takeOver(c.getSystem(), guardian)),
        REMOVAL_MARGIN);
  }

  @Override
  Optional<Duration> serverSilence() {
    return heartbeat.silence();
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
  private Behavior<ServerMessage> takeOver(ActorSystem<?> at, ActorContext<Runnable> guardian) {
    if (plan.successor().over()) {
      endStandby(new RunEnd.Other("the run is over"));
    }
    if (server.result.isDone()) {
      return Behaviors.stopped();
    }
    try {
      // Claim first, so that the previous server can no longer change what is read next.
      long generation = server.claimGeneration(at);
      TakeoverState from = plan.successor().succeed(generation);
      ServerRole.Hosted hosted =
          server.open(from.monitor(), from.origin(), plan.parts().config().workers().count());
      if (generation > 1) {
        String news = "the server of epoch " + generation + " has taken over";
        hosted.log().event(Metric.RunKind.MEMBER, news);
      }
      guardian.getSelf().tell(() -> startServices(guardian, hosted, from.position()));
      takenOver.complete(
          new TakenOver(generation, from.monitor(), hosted.log().live(), hosted.control()));
      return server.runActor(hosted, from.resume(), generation, false);
    } catch (IOException | RuntimeException e) {
      server.result.completeExceptionally(e instanceof UncheckedIOException io ? io.getCause() : e);
      return Behaviors.stopped();
    }
  }

  private void startServices(
      ActorContext<Runnable> guardian, ServerRole.Hosted hosted, ResumePosition position) {
    if (server.faults != null) {
      server.faults.serverMayCrash();
    }
    server.startServices(guardian, hosted, position);
  }

  public CompletableFuture<TakenOver> takenOver() {
    return takenOver.copy();
  }

  /**
   * Starts the run's management at this role's node.
   *
   * @param notices notified if the port is in use; a run that was taken over continues without it
   * @return its URL; null if there is none
   * @throws PortInUseException if its port is in use and the run is new
   */
  public @Nullable String manage(Node node, TakenOver run, Consumer<Notice> notices) {
    try {
      return server.manage(node, run.view(), run.control(), new TrainingThreads(), 0);
    } catch (PortInUseException e) {
      if (run.generation() == 1) {
        throw e;
      }
      notices.accept(Notice.plain("no dashboard: " + e.getMessage()));
      return null;
    }
  }

  /** Stops the run if its server is here; otherwise leaves the cluster. */
  @Override
  void stop(RunEnd end) {
    stopping.countDown();
    if (takenOver.isDone()) {
      server.closing(); // A server that a fault has frozen would not read the command.
      server.tell(new ServerMessage.StopRun(end));
    } else {
      endStandby(end);
    }
  }

  /**
   * A node that has lost its place in an injected isolation must not stand by again before it
   * heals.
   */
  @Override
  void release() {
    try {
      while (server.result.isCompletedExceptionally()
          && server.port.isolated()
          && stopping.getCount() > 0) {
        stopping.await(100, TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void endUnlessServing(RunEnd end) {
    if (!takenOver.isDone()) {
      endStandby(end);
    }
  }

  private void endStandby(RunEnd end) {
    server.result.complete(new RunResult(end, null, ""));
  }
}
