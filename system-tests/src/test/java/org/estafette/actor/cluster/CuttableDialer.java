package org.estafette.actor.cluster;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import org.estafette.actor.https.Dialer;
import org.estafette.actor.https.MessageSocket;
import org.estafette.training.files.FileSource;

/** A dialer whose network can fail, with a reset or in silence. */
final class CuttableDialer implements Dialer {
  private final Dialer dialer;
  private final Set<Wire> wires = ConcurrentHashMap.newKeySet();
  private volatile boolean down;
  private final Set<String> swallowed = ConcurrentHashMap.newKeySet();
  private volatile Duration delay = Duration.ZERO;

  CuttableDialer(Dialer dialer) {
    this.dialer = dialer;
  }

  /** Both ends see their sockets close. */
  void reset() {
    wires.forEach(Wire::close);
  }

  /** The open sockets never carry anything again and nobody is told, as after a new address. */
  void silence() {
    wires.forEach(wire -> wire.silent = true);
  }

  /** Makes each piece of a tensor take that long to send. */
  void slow(Duration perPiece) {
    delay = perPiece;
  }

  /** Never sends the control messages with that name. */
  void swallow(String name) {
    swallowed.add(name);
  }

  /** Whether new connections fail. */
  void down(boolean isDown) {
    down = isDown;
  }

  private void check() throws IOException {
    if (down) {
      throw new IOException("the network is down");
    }
  }

  @Override
  public byte[] call(String name, byte[] request) throws IOException {
    check();
    return dialer.call(name, request);
  }

  @Override
  public FileSource files() {
    return dialer.files();
  }

  @Override
  public MessageSocket connect() throws IOException {
    check();
    Wire wire = new Wire(dialer.connect());
    wires.add(wire);
    return wire;
  }

  @Override
  public String address() {
    return dialer.address();
  }

  @Override
  public void alsoTry(String host) {
    dialer.alsoTry(host);
  }

  @Override
  public void close() {
    dialer.close();
  }

  private final class Wire implements MessageSocket {
    private final MessageSocket socket;
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile boolean silent;

    Wire(MessageSocket socket) {
      this.socket = socket;
    }

    @Override
    public void send(ByteBuffer message) throws IOException {
      try {
        Thread.sleep(message.remaining() > 4096 ? delay : Duration.ZERO);
      } catch (InterruptedException e) {
        throw new InterruptedIOException();
      }
      String head =
          StandardCharsets.ISO_8859_1
              .decode(message.slice(message.position(), Math.min(32, message.remaining())))
              .toString();
      if (!silent && swallowed.stream().noneMatch(head::contains)) {
        socket.send(message);
      }
    }

    @Override
    public ByteBuffer receive() throws IOException {
      ByteBuffer message = socket.receive();
      if (!silent) {
        return message;
      }
      try {
        closed.await();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      throw new IOException("closed");
    }

    @Override
    public void close() {
      wires.remove(this);
      closed.countDown();
      if (!silent) {
        socket.close();
      }
    }
  }
}
