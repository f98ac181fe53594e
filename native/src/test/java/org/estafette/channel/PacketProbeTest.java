package org.estafette.channel;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
class PacketProbeTest {
  private static final Duration PATIENCE = Duration.ofSeconds(20);
  private static final int MOST = ChannelConfig.LOOPBACK_MTU;

  /** Forwards datagrams between one client and a port, and silently drops the long ones. */
  private static final class NarrowPath implements AutoCloseable {
    private final DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());

    NarrowPath(InetSocketAddress target, int most) throws IOException {
      socket.setReceiveBufferSize(1 << 20);
      Thread.ofPlatform().daemon().start(() -> forward(target, most));
    }

    private void forward(InetSocketAddress target, int most) {
      SocketAddress client = target;
      byte[] bytes = new byte[1 << 16];
      while (!socket.isClosed()) {
        DatagramPacket packet = new DatagramPacket(bytes, bytes.length);
        try {
          socket.receive(packet);
          boolean back = packet.getPort() == target.getPort();
          client = back ? client : packet.getSocketAddress();
          packet.setSocketAddress(back ? client : target);
          if (packet.getLength() <= most) {
            socket.send(packet);
          }
        } catch (IOException e) {
          return; // Closed.
        }
      }
    }

    InetSocketAddress address() {
      return local(socket.getLocalPort());
    }

    @Override
    public void close() {
      socket.close();
    }
  }

  private static InetSocketAddress local(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  private static InetSocketAddress address(TestNode node) {
    String udp = Objects.requireNonNull(node.channel.endpoint().udp());
    return local(Integer.parseInt(udp.substring(udp.indexOf(':') + 1)));
  }

  @Test
  void loopbackCarriesTheLargestPacketAndTheChannelOpensNoStream() {
    try (TestNode node = TestNode.open(TestNode.udpConfig())) {
      assertThat(PacketProbe.of(address(node), TestNode.RUN, PATIENCE).largest(MOST))
          .isEqualTo(MOST);
      assertThat(node.channel.stats().sessionsOpened()).isZero();
    }
  }

  @Test
  void aPathThatDropsLargePacketsGivesTheLargestThatFits() throws IOException {
    try (ProbeResponder far = ProbeResponder.open("127.0.0.1", 0, TestNode.RUN);
        NarrowPath path = new NarrowPath(local(far.port()), 1252)) {
      PacketProbe probe = PacketProbe.of(path.address(), TestNode.RUN, PATIENCE);
      assertThat(probe.largest(MOST)).isEqualTo(1248);
      assertThat(probe.preferring(1408)).isEqualTo(1248);
      assertThat(probe.preferring(1056)).isEqualTo(1056);
    }
  }

  @Test
  void somebodyWhoDoesNotKnowTheRunGetsNoAnswer() {
    try (TestNode node = TestNode.open(TestNode.udpConfig())) {
      assertThat(
              PacketProbe.of(address(node), TestNode.RUN + 1, Duration.ofMillis(300)).largest(MOST))
          .isZero();
    }
  }

  @Test
  void aSenderKeepsToThePacketSizeOfTheReceiver() throws IOException {
    try (TestNode sender = TestNode.open(TestNode.udpConfig());
        TestNode narrow = TestNode.open(TestNode.udpConfig().udpMtu(1248));
        NarrowPath path = new NarrowPath(address(narrow), 1252)) {
      byte[] payload = TestNode.bytes(new Random(1), 200_000);
      Endpoint to = narrow.channel.endpoint().advertised("127.0.0.1:" + path.address().getPort());
      sender.send(to, TestNode.header(1, 1), new byte[0], payload);
      narrow.awaitArrivals(1);
      assertThat(narrow.arrivals.getFirst().payload()).isEqualTo(payload);
    }
  }

  @Test
  void aTrialComesBackWithKeysAndNeitherOwnerSeesIt() throws Exception {
    FrameKey key = FrameKey.of(new byte[32]);
    try (TestNode a = TestNode.open(TestNode.udpConfig().key(key));
        TestNode b = TestNode.open(TestNode.udpConfig().key(key))) {
      a.channel.trial(b.channel.endpoint(), a.channel.endpoint()).get(30, TimeUnit.SECONDS);
      Await.until(
          () -> a.channel.stats().bytesReceived() == TensorChannel.TRIAL_BYTES, a::toString);
      assertThat(a.arrivals).isEmpty();
      assertThat(b.arrivals).isEmpty();
    }
  }
}
