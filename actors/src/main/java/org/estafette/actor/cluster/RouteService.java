package org.estafette.actor.cluster;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.AskPattern;
import akka.japi.function.Function;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import org.estafette.actor.control.Actors;
import org.estafette.actor.protocol.ControlMessage;
import org.estafette.channel.Endpoint;
import org.estafette.channel.PacketProbe;
import org.estafette.training.config.RunConfig;
import org.estafette.training.invitation.Invitation;
import org.jspecify.annotations.Nullable;

/**
 * The actor at the server's node that helps a member find its route: it reserves buffers and sends
 * packets, and opens the gateway if either fails.
 */
final class RouteService {
  static final String NAME = "routes";

  /** How long a probe between members waits for its first answer. */
  static final Duration PATIENCE = Duration.ofSeconds(2);

  private static final Duration ASK_TIMEOUT = Duration.ofSeconds(10);
  private static final int MAX_TASKS = 256;

  private RouteService() {}

  sealed interface Request {}

  /**
   * Asks for packets to be sent to a node.
   *
   * @param udp its {@code host:port}
   * @param size the largest to try
   * @param given whether to take that size even if it arrives in fragments
   * @param attempt see {@link #patience}
   */
  record Probe(String udp, int size, boolean given, int attempt, ActorRef<Probed> replyTo)
      implements Request, ControlMessage {}

  /**
   * @param size the largest packet that arrived; 0 if none did
   * @param wanted the size that was asked for, on either side; 0 if it was left open
   */
  record Probed(int size, int wanted) implements ControlMessage {}

  /** Asks for {@link BufferRoom}. */
  record Reserve(boolean local, ActorRef<Reserved> replyTo) implements Request, ControlMessage {}

  /** The longest term for the member's streams, or why it can have none. */
  record Reserved(int term, @Nullable String refusal) implements ControlMessage {}

  record OpenGateway(ActorRef<GatewayOpened> replyTo) implements Request, ControlMessage {}

  /** The text of an invitation, or why there is none. */
  record GatewayOpened(@Nullable String invitation, @Nullable String refusal)
      implements ControlMessage {
    @Override
    public String toString() {
      return "GatewayOpened"; // Akka logs messages that it cannot deliver.
    }
  }

  /** Opens the gateway if it is closed. It may block. */
  interface Gateway {
    Invitation open() throws IOException;
  }

  static Behavior<Request> create(long run, RunConfig config, BufferRoom room, Gateway gateway) {
    Semaphore tasks = new Semaphore(MAX_TASKS);
    return Actors.handling(request -> {
      if (tasks.tryAcquire()) {
        Thread.startVirtualThread(() -> {
          try {
            switch (request) {
              case Probe m -> m.replyTo().tell(probe(m, run, config));
              case Reserve m ->
                  m.replyTo()
                      .tell(room.reserve(m.replyTo().path().address().toString(), m.local()));
              case OpenGateway m -> m.replyTo().tell(open(gateway));
            }
          } finally {
            tasks.release();
          }
        });
      }
    });
  }

  /**
   * Each further attempt waits longer, since a full queue or a busy machine only delays packets.
   */
  static Duration patience(int attempt) {
    return PATIENCE.multipliedBy(Math.clamp(attempt, 1, 3));
  }

  private static Probed probe(Probe m, long run, RunConfig config) {
    int size = Math.clamp(m.size(), PacketProbe.SMALLEST, config.network().channel().mtu());
    boolean given = m.given() || PacketSize.isGiven(config);
    PacketProbe probe = PacketProbe.of(Endpoint.resolve(m.udp()), run, patience(m.attempt()));
    return given ? new Probed(probe.preferring(size), size) : new Probed(probe.largest(size), 0);
  }

  private static GatewayOpened open(Gateway gateway) {
    try {
      return new GatewayOpened(gateway.open().text(), null);
    } catch (IOException | RuntimeException e) {
      return new GatewayOpened(null, String.valueOf(e.getMessage()));
    }
  }

  /**
   * Asks the node at {@code host:port}, and waits for the answer.
   *
   * @throws IOException if there is none in time, or the thread is interrupted
   */
  static <A> A ask(ActorSystem<?> system, String node, Function<ActorRef<A>, Request> request)
      throws IOException {
    try {
      return Adapter.toClassic(system)
          .actorSelection("akka://" + NodeActorSystem.NAME + "@" + node + "/user/" + NAME)
          .resolveOne(ASK_TIMEOUT)
          .thenCompose(found ->
              AskPattern.<Request, A>ask(
                  Adapter.toTyped(found), request, ASK_TIMEOUT, system.scheduler()))
          .toCompletableFuture()
          .get();
    } catch (ExecutionException | IllegalStateException e) {
      throw new IOException("the coordinator " + node + " does not answer", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }
}
