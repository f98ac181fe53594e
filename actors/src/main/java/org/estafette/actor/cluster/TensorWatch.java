package org.estafette.actor.cluster;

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
import org.estafette.training.transport.TensorPort;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that a member's tensors have stopped arriving although the cluster's heartbeats still do.
 * If both fail, the cluster's failure detector decides.
 *
 * <p>It sends only short control messages. When a path's MTU shrinks without notice, the first long
 * one blocks its TCP connection for good, while the heartbeats go on through theirs.
 */
final class TensorWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TensorWatch.class);

  private static final Duration INTERVAL = Duration.ofSeconds(3);
  private static final Duration ASK_TIMEOUT = Duration.ofSeconds(5);

  /** Checks in a row that must fail. A busy machine or a full queue may fail one or two. */
  private static final int FAILURES = 3;

  private final ActorSystem<?> system;
  private final TensorPort port;
  private final boolean hasServer;
  private final WorkerRole.Plan plan;
  private final Consumer<RuntimeException> blocked;
  private final Thread thread;

  // Used by the watch's thread.
  private RunDescription run;
  private int failures;

  private TensorWatch(
      ActorSystem<?> system,
      RunDescription run,
      NodeResources resources,
      WorkerRole.Plan plan,
      Consumer<RuntimeException> blocked) {
    this.system = system;
    this.run = run;
    this.port = resources.port();
    this.hasServer = !resources.work().config().withoutServer();
    this.plan = plan;
    this.blocked = blocked;
    this.thread = Thread.ofVirtual().name("estafette-tensor-watch").unstarted(this::watch);
  }

  /**
   * @param blocked is told once how the member is to end
   */
  static TensorWatch start(
      ActorSystem<?> system,
      RunDescription run,
      NodeResources resources,
      WorkerRole.Plan plan,
      Consumer<RuntimeException> blocked) {
    TensorWatch watch = new TensorWatch(system, run, resources, plan, blocked);
    watch.thread.start();
    return watch;
  }

  private void watch() {
    long frames = 0;
    try {
      while (!system.getWhenTerminated().toCompletableFuture().isDone()) {
        Thread.sleep(INTERVAL);
        long before = frames;
        frames = port.stats().framesReceived();
        // Tensors from neighbours say nothing about the way to the coordinator.
        HostPort server = hasServer && frames > before ? null : server();
        RuntimeException end = server == null ? passed() : check(server);
        if (end != null && !thread.isInterrupted()) {
          blocked.accept(end);
          return;
        }
      }
    } catch (InterruptedException e) {
      LOG.debug("the watch has ended");
    }
  }

  /** How the member is to end; null if it goes on. */
  private @Nullable RuntimeException check(HostPort server) throws InterruptedException {
    try {
      if (!server.toString().equals(run.address())) {
        run = DescriptionActor.ask(system, server, ASK_TIMEOUT).toCompletableFuture().get();
      }
      if (port.endpoint().sharesMemoryWith(run.server())) {
        return passed();
      }
      PacketSize found = PacketSize.check(system, run, port.endpoint());
      if (found.bytes() > 0 && found.note().isEmpty()) {
        return passed();
      }
      return failed(found.note())
          ? MemberRoute.blocked(system, run, plan.access().route(), found)
          : null;
    } catch (IOException | ExecutionException | IllegalStateException e) {
      String why = "the connection to " + server + " carries only heartbeats";
      return failed(why) ? new RouteChange(why, null) : null;
    }
  }

  private @Nullable RuntimeException passed() {
    failures = 0;
    return null;
  }

  /** Returns whether this failure is the last. */
  private boolean failed(String why) throws InterruptedException {
    LOG.info("a check of the route has failed: {}", why);
    return ++failures >= FAILURES && server() != null;
  }

  /** The node that has the server now; null if heartbeats do not reach it. */
  private @Nullable HostPort server() throws InterruptedException {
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
          .map(server -> server.path().address())
          .map(at -> new HostPort(at.getHost().orElseThrow(), at.getPort().orElseThrow()))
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
