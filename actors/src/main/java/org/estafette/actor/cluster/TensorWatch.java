package org.estafette.actor.cluster;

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
import org.estafette.actor.transport.TensorPort;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that a member's tensors have stopped arriving although its control messages still do. If
 * both fail, the cluster's failure detector decides.
 */
final class TensorWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TensorWatch.class);

  private static final Duration INTERVAL = Duration.ofSeconds(3);
  private static final Duration ASK_TIMEOUT = Duration.ofSeconds(3);

  /** Checks in a row that must fail. A busy machine or a full queue may fail one or two. */
  private static final int FAILURES = 3;

  private final ActorSystem<?> system;
  private final NodeResources resources;
  private final Consumer<String> notices;
  private final Blocked blocked;
  private final Thread thread;

  /** Is told once, on the watch's thread, and may block. */
  interface Blocked {
    void accept(RunDescription run, PacketSize found);
  }

  private TensorWatch(
      ActorSystem<?> system, NodeResources resources, Consumer<String> notices, Blocked blocked) {
    this.system = system;
    this.resources = resources;
    this.notices = notices;
    this.blocked = blocked;
    this.thread = Thread.ofVirtual().name("estafette-tensor-watch").unstarted(this::watch);
  }

  static TensorWatch start(
      ActorSystem<?> system, NodeResources resources, Consumer<String> notices, Blocked blocked) {
    TensorWatch watch = new TensorWatch(system, resources, notices, blocked);
    watch.thread.start();
    return watch;
  }

  private void watch() {
    TensorPort port = resources.port();
    // Without a server, tensors from neighbours say nothing about the way to the coordinator.
    boolean fromServer = !resources.training().config().withoutServer();
    long frames = 0;
    int failures = 0;
    int checks = 0;
    try {
      while (!system.getWhenTerminated().toCompletableFuture().isDone()) {
        Thread.sleep(INTERVAL);
        long before = frames;
        frames = port.stats().framesReceived();
        RunDescription run = fromServer && frames > before ? null : describe();
        PacketSize found = run == null ? null : check(run);
        if (run == null || found == null || (found.bytes() > 0 && found.note().isEmpty())) {
          failures = 0;
        } else if (++failures >= FAILURES && describe() != null) {
          blocked.accept(run, found);
          return;
        }
        if (run != null && fromServer && frames == 0 && ++checks == 20) {
          warnOfSilence(run);
        }
      }
    } catch (InterruptedException e) {
      LOG.debug("the watch has ended");
    }
  }

  /** An earlier release cannot send probes, and a run that waits for workers sends no tensors. */
  private void warnOfSilence(RunDescription run) {
    if (PacketSize.isEarlierRelease(run) && resources.port().stats().sessionsOpened() == 0) {
      notices.accept(
          "  waiting   no tensor has arrived for a minute; unless the run is paused or waits for"
              + " workers, open this node's UDP port "
              + resources.port().endpoint().udp()
              + " (channel.port pins it)");
    }
  }

  /** Null if there is nothing to check, or no verdict. */
  private @Nullable PacketSize check(RunDescription run) {
    if (resources.port().endpoint().sharesMemoryWith(run.server())) {
      return null;
    }
    try {
      return PacketSize.check(system, run, resources.port().endpoint());
    } catch (IOException e) {
      return null;
    }
  }

  /** Asks the node that has the server now; null if it does not answer. */
  private @Nullable RunDescription describe() throws InterruptedException {
    try {
      Receptionist.Listing servers =
          AskPattern.<Receptionist.Command, Receptionist.Listing>ask(
                  system.receptionist(),
                  replyTo -> Receptionist.find(ServerMessage.KEY, replyTo),
                  ASK_TIMEOUT,
                  system.scheduler())
              .toCompletableFuture()
              .get();
      for (ActorRef<ServerMessage> server : servers.getServiceInstances(ServerMessage.KEY)) {
        var at = server.path().address();
        RunDescription run =
            DescriptionActor.ask(
                    system, new HostPort(at.getHost().get(), at.getPort().get()), ASK_TIMEOUT)
                .toCompletableFuture()
                .get();
        return run.run() == resources.run() ? run : null;
      }
    } catch (ExecutionException | IllegalStateException e) {
      LOG.debug("the server's node does not answer: {}", e.toString());
    }
    return null;
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
