package org.estafette.channel;

import io.aeron.protocol.RttMeasurementFlyweight;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.UnresolvedAddressException;
import org.agrona.CloseHelper;
import org.estafette.notice.Texts;

/**
 * Answers a {@link PacketProbe} at the port of a channel that is not open yet, so that a node can
 * find its packet size before it loads a model.
 */
public final class ProbeResponder implements AutoCloseable {
  private final DatagramChannel socket;
  private final long run;
  private final Thread thread;

  private ProbeResponder(DatagramChannel socket, long run) {
    this.socket = socket;
    this.run = run;
    this.thread = Thread.ofPlatform().daemon().name("estafette-probes").unstarted(this::answer);
  }

  /**
   * @param port 0 for a free one
   * @throws ChannelException if the address cannot be bound
   */
  public static ProbeResponder open(String host, int port, long run) {
    DatagramChannel socket = null;
    try {
      socket = DatagramChannel.open();
      socket.bind(new InetSocketAddress(host, port));
    } catch (IOException | UnresolvedAddressException e) {
      CloseHelper.quietClose(socket);
      throw new ChannelException(
          Texts.format(
              "udp=%s cannot be bound: %s (expected a free port at an address of this machine)",
              Endpoint.at(host, port), e.getMessage()),
          e);
    }
    ProbeResponder responder = new ProbeResponder(socket, run);
    responder.thread.start();
    return responder;
  }

  public int port() {
    return socket.socket().getLocalPort();
  }

  private void answer() {
    ByteBuffer packet = ByteBuffer.allocate(RttMeasurementFlyweight.HEADER_LENGTH);
    RttMeasurementFlyweight frame = new RttMeasurementFlyweight(packet);
    while (socket.isOpen()) {
      try {
        SocketAddress source = socket.receive(packet.clear());
        ByteBuffer answer = ProbeFormat.echo(frame, packet.position(), run);
        if (answer != null) {
          socket.send(answer, source);
        }
      } catch (IOException e) {
        ChannelLog.LOG.debug("a probe was not answered: {}", e.toString());
      }
    }
  }

  /** The port is free when this returns. */
  @Override
  public void close() {
    CloseHelper.quietClose(socket);
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
