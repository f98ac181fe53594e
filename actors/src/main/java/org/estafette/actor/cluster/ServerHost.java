package org.estafette.actor.cluster;

import akka.actor.Address;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.JoinSeedNodes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.control.DownedNode;
import org.estafette.actor.control.Origin;
import org.estafette.actor.discovery.HostPort;
import org.estafette.actor.discovery.PortInUseException;
import org.estafette.actor.monitor.RunControl;
import org.estafette.actor.monitor.RunMonitor;
import org.estafette.actor.monitor.RunView;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.run.StateCheckpoints;
import org.estafette.actor.run.TrainingParts;
import org.estafette.actor.server.ResumePosition;
import org.estafette.actor.server.RunResult;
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
  /** Can be short, because the previous server is fenced off and can no longer write. */
  private static final Duration REMOVAL_MARGIN = Duration.ofMillis(100);

  private final Plan plan;
  private final RunHost host;
  private final ActorSystem<Void> system;
  private final CompletableFuture<TakenOver> takenOver = new CompletableFuture<>();
  private volatile @Nullable NodeManagement management;

  /**
   * What the node needs from the start.
   *
   * @param run number of the run
   * @param checkpoints of the run's folder
   * @param join comma-separated {@code host:port} of cluster nodes; empty to form a new cluster
   * @param port for control messages, 0 for a free one
   * @param driver directory of a shared media driver; null to start one
   * @param roles cluster roles in addition to the server role
   * @param successor called once when the server starts here, on an actor's thread
   */
  public record Plan(
      long run,
      TrainingParts parts,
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
   * @param origin name and folder of the run
   * @param position the previous server's last position
   */
  public record TakeoverState(
      RunMonitor monitor, @Nullable ServerState resume, Origin origin, ResumePosition position) {}

  /**
   * The server runs at this node.
   *
   * @param epoch of the server
   * @param view status of the run
   * @param control commands to the run
   */
  public record TakenOver(long epoch, RunMonitor monitor, RunView view, RunControl control) {}

  private record Started(RunHost.Hosted hosted, ResumePosition position) {}

  private ServerHost(Plan plan, RunHost host) {
    this.plan = plan;
    this.host = host;
    RunConfig config = plan.parts().config();
    List<String> roles = new ArrayList<>(plan.roles());
    roles.add(FailoverNotice.SERVER);
    Behavior<Void> guardian = Behaviors.<Object>setup(this::guardian).narrow();
    this.system =
        NodeActorSystem.start(guardian, config, config.cluster().host(), plan.port(), roles);
    DownedNode.watch(system, host.result);
  }

  /**
   * Joins the cluster and stands by.
   *
   * @throws org.estafette.channel.ChannelException if the tensor channel cannot be opened
   */
  public static ServerHost start(Plan plan) {
    RunConfig config = plan.parts().config();
    String name = "server-" + Long.toHexString(plan.run()) + "-" + ProcessHandle.current().pid();
    int expected = WorkerSpawner.expectedUpdates(config, 0, config.workers().count());
    RunHost host =
        new RunHost(plan.run(), plan.parts(), plan.checkpoints(), name, plan.driver(), expected);
    try {
      Path history = plan.checkpoints().folder().toAbsolutePath().resolveSibling("history");
      host.port.history().begin(config, plan.run(), "server", history);
      return new ServerHost(plan, host);
    } catch (RuntimeException e) {
      host.port.close();
      throw e;
    }
  }

  private Behavior<Object> guardian(ActorContext<Object> context) {
    Cluster cluster = Cluster.get(context.getSystem());
    cluster.manager().tell(new JoinSeedNodes(seeds(cluster)));
    context.spawn(
        FailoverNotice.standby(why -> {
          if (!takenOver.isDone()) {
            endStandby(why);
          }
        }),
        "standby");
    ActorRef<Object> self = context.getSelf();
    host.startSingleton(
        context.getSystem(), Behaviors.setup(c -> takeOver(c.getSystem(), self)), REMOVAL_MARGIN);
    return Behaviors.receive(Object.class)
        .onMessage(
            Started.class,
            m -> {
              if (host.faults != null) {
                host.faults.serverMayCrash();
              }
              host.startServices(context, m.hosted(), m.position());
              return Behaviors.same();
            })
        .build();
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
  private Behavior<ServerMessage> takeOver(ActorSystem<?> at, ActorRef<Object> guardian) {
    if (plan.successor().over()) {
      endStandby("the run is over");
    }
    if (host.result.isDone()) {
      return Behaviors.stopped();
    }
    try {
      // Claim first, so that the previous server can no longer change what is read next.
      long epoch = host.claimEpoch(at);
      TakeoverState from = plan.successor().succeed(epoch);
      RunHost.Hosted hosted =
          host.open(from.monitor(), from.origin(), plan.parts().config().workers().count());
      guardian.tell(new Started(hosted, from.position()));
      takenOver.complete(new TakenOver(epoch, from.monitor(), hosted.live(), hosted.control()));
      return host.runActor(hosted, from.resume(), epoch);
    } catch (IOException | RuntimeException e) {
      host.result.completeExceptionally(e instanceof UncheckedIOException io ? io.getCause() : e);
      return Behaviors.stopped();
    }
  }

  /** Where other nodes join: {@code host:port}. */
  public String address() {
    return NodeActorSystem.address(system);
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
   * @param notices notified if the port is in use; a run that was taken over continues without it
   * @return its URL; null if there is none
   * @throws PortInUseException if its port is in use and the run is new
   */
  public @Nullable String manage(TakenOver run, Consumer<String> notices) {
    try {
      NodeManagement own =
          NodeManagement.ofRun(
              system,
              plan.parts().config(),
              new WorkerNode.Parts(plan.run(), plan.parts(), host.port, new TrainingThreads(), 0),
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
    return host.result.copy();
  }

  /** Stops the run if its server is here; otherwise leaves the cluster. */
  public void stop(String reason) {
    if (takenOver.isDone()) {
      host.tell(new ServerMessage.StopRun(reason));
    } else {
      endStandby(reason);
    }
  }

  private void endStandby(String reason) {
    host.result.complete(new RunResult(reason, null, ""));
  }

  /** Leaves the cluster and frees the channel. */
  @Override
  public void close() {
    NodeManagement own = management;
    if (own != null) {
      own.close();
    }
    host.terminate(system);
    host.port.close();
  }
}
