package org.estafette.actor.gateway;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.estafette.actor.https.MessageSocket;

/** The first messages on a new socket, before a {@link SocketLink} takes it over. */
final class Handshake {
  static final Duration TIMEOUT = Duration.ofSeconds(10);

  private Handshake() {}

  static void send(MessageSocket socket, ControlCodec codec, LinkMessage message)
      throws IOException {
    socket.send(ByteBuffer.wrap(codec.write(Envelope.of(message))));
  }

  /** Waits for a message, and closes the socket if none comes in time. */
  static Object receive(MessageSocket socket, ControlCodec codec) throws IOException {
    CompletableFuture<Void> arrived = new CompletableFuture<>();
    arrived
        .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .exceptionally(late -> {
          socket.close();
          return null;
        });
    try {
      return codec.read(socket.receive()).message();
    } catch (IOException e) {
      throw arrived.isDone()
          ? new IOException("no answer within " + TIMEOUT.toSeconds() + " s", e)
          : e;
    } finally {
      arrived.complete(null);
    }
  }
}
