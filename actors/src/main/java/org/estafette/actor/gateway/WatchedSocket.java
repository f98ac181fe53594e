package org.estafette.actor.gateway;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;
import org.estafette.actor.https.MessageSocket;

/**
 * A socket that knows how long it has waited for a message. Time is counted in the ticks of a
 * watchdog, so that a process that was itself frozen does not blame the other end.
 */
final class WatchedSocket implements MessageSocket {
  private final MessageSocket socket;
  private final AtomicInteger silentTicks = new AtomicInteger();
  private volatile boolean listening;

  WatchedSocket(MessageSocket socket) {
    this.socket = socket;
  }

  /** Counts a tick, and returns how many have passed in the present wait. */
  int tick() {
    return listening ? silentTicks.incrementAndGet() : 0;
  }

  int silentTicks() {
    return silentTicks.get();
  }

  @Override
  public void send(ByteBuffer message) throws IOException {
    socket.send(message);
  }

  @Override
  public ByteBuffer receive() throws IOException {
    listening = true;
    ByteBuffer message = socket.receive();
    listening = false;
    silentTicks.set(0);
    return message;
  }

  @Override
  public void close() {
    socket.close();
  }
}
