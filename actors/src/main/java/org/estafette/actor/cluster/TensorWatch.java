package org.estafette.actor.cluster;

import akka.actor.Address;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import akka.actor.typed.receptionist.Receptionist;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.estafette.actor.discovery.HostPort;
import org.estafette.actor.protocol.RunDescription;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.channel.Endpoint;
import org.estafette.channel.PacketProbe;
import org.estafette.training.transport.TensorPort;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that a member's tensors have stopped arriving although the cluster's heartbeats still do.
 * If both fail, the cluster's failure detector decides. It also tells the member's port where the
 * coordinator is, and the run which paths to other members are bad.
 *
 * <p>It sends only short control messages. When a path's MTU shrinks without notice, the first long
 * one blocks its TCP connection for good, while the heartbeats go on through theirs.
 */
final class TensorWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TensorWatch.class);

  private static final Duration INTERVAL = Duration.ofSeconds(3);
  private static final Duration ASK_TIMEOUT = Duration.ofSeconds(5);

  private final ActorSystem<?> system;
  private final TensorPort port;
  private final WorkerRole.Plan plan;
  private final Consumer<RuntimeException> blocked;
  private final Thread thread;

  // Used by the watch's thread.
  private final RouteDoubt doubt = new RouteDoubt();
  private final PathReports reports = new PathReports();
  private RunDescription run;

  /** Begins to watch, and tells {@code blocked} once how the member is to end. */
  TensorWatch(
      ActorSystem<?> system,
      RunDescription run,
      TensorPort port,
      WorkerRole.Plan plan,
      Consumer<RuntimeException> blocked) {
    this.system = system;
    this.run = run;
    this.port = port;
    this.plan = plan;
    this.blocked = blocked;
    this.thread = Thread.ofVirtual().name("estafette-tensor-watch").unstarted(this::watch);
    port.coordinatorAt(run.server());
    thread.start();
  }

  private void watch() {
    try {
      while (!system.getWhenTerminated().toCompletableFuture().isDone()) {
        Thread.sleep(INTERVAL);
        ActorRef<ServerMessage> server = server();
        if (server == null) {
          doubt.passed();
          continue;
        }
        RuntimeException end = check(server);
        if (end != null && !thread.isInterrupted()) {
          blocked.accept(end);
          return;
        }
        reportPaths(server);
      }
    } catch (InterruptedException e) {
      LOG.debug("the watch has ended");
    }
  }

  /** How the member is to end; null if it goes on. */
  private @Nullable RuntimeException check(ActorRef<ServerMessage> actor)
      throws InterruptedException {
    Address at = actor.path().address();
    HostPort server = new HostPort(at.getHost().orElseThrow(), at.getPort().orElseThrow());
    try {
      if (!server.toString().equals(run.address())) {
        run = DescriptionActor.ask(system, server, ASK_TIMEOUT).toCompletableFuture().get();
        port.coordinatorAt(run.server());
      }
      if (doubt.isProvedBy(port.serverBytes()) || port.endpoint().sharesMemoryWith(run.server())) {
        return passed();
      }
      PacketSize found = PacketSize.check(system, run, port.endpoint(), doubt.attempt());
      if (found.bytes() > 0 && found.note().isEmpty()) {
        return passed();
      }
      return failed(found.note())
          ? new MemberRoute(system, run, plan.access().route()).blocked(found)
          : null;
    } catch (IOException | ExecutionException | IllegalStateException e) {
      String why = "the connection to " + server + " carries only heartbeats";
      return failed(why) ? new RouteChange(why, null) : null;
    }
  }

  private @Nullable RuntimeException passed() {
    doubt.passed();
    return null;
  }

  /** Returns whether this failure is the last. */
  private boolean failed(String why) throws InterruptedException {
    LOG.info("a check of the route has failed: {}", why);
    return doubt.failed(port.serverBytes()) && server() != null;
  }

  private void reportPaths(ActorRef<ServerMessage> server) {
    String own = String.valueOf(port.endpoint().udp());
    try {
      reports.review(
          port.badPaths(),
          new OtherMembers(),
          (to, packets) -> server.tell(new ServerMessage.BadPath(own, to, packets)));
    } catch (IOException e) {
      LOG.debug("a bad path is reported later: {}", e.getMessage());
    }
  }

  private final class OtherMembers implements PathReports.Probes {
    @Override
    public boolean coordinatorReaches(String udp) throws IOException {
      RouteService.Probed found =
          RouteService.ask(
              system,
              run.address(),
              replyTo -> new RouteService.Probe(udp, PacketProbe.SMALLEST, false, 1, replyTo));
      return found.size() > 0;
    }

    @Override
    public boolean thisNodeReaches(String udp) {
      return PacketProbe.of(Endpoint.resolve(udp), run.run(), RouteService.PATIENCE).reaches();
    }
  }

  /** The run's actor; null if heartbeats do not reach it. */
  private @Nullable ActorRef<ServerMessage> server() throws InterruptedException {
    try {
      return AskPattern.<Receptionist.Command, Receptionist.Listing>ask(
              system.receptionist(),
              replyTo -> Receptionist.find(ServerMessage.KEY, replyTo),
              ASK_TIMEOUT,
              system.scheduler())
          .toCompletableFuture()
          .get()
          .getServiceInstances(ServerMessage.KEY)
          .stream()
          .findFirst()
          .orElse(null);
    } catch (ExecutionException | IllegalStateException e) {
      return null; // The actor system is ending.
    }
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
