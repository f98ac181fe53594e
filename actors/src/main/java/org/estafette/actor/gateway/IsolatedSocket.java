package org.estafette.actor.gateway;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;
import org.estafette.actor.https.MessageSocket;

/** A socket that stalls in both directions while a fault isolates its node, as TCP would. */
final class IsolatedSocket implements MessageSocket {
  private static final long LOOK_MILLIS = 20;

  private final MessageSocket socket;
  private final BooleanSupplier isolated;
  private volatile boolean closed;

  IsolatedSocket(MessageSocket socket, BooleanSupplier isolated) {
    this.socket = socket;
    this.isolated = isolated;
  }

  @Override
  public void send(ByteBuffer message) throws IOException {
    stall();
    socket.send(message);
  }

  @Override
  public ByteBuffer receive() throws IOException {
    ByteBuffer message = socket.receive();
    stall();
    return message;
  }

  private void stall() throws IOException {
    try {
      while (isolated.getAsBoolean()) {
        if (closed) {
          throw new IOException("closed while an injected fault isolates this node");
        }
        Thread.sleep(LOOK_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
  }

  @Override
  public void close() {
    closed = true;
    socket.close();
  }
}
