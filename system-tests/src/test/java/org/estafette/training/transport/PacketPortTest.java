package org.estafette.training.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import org.estafette.algorithm.Packet;
import org.estafette.channel.Endpoint;
import org.estafette.channel.FrameHeader;
import org.estafette.channel.SendCallback;
import org.estafette.channel.SendOutcome;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Three nodes with a host each, on a network that does to each frame what the test says. */
@Timeout(120)
@Tag("system")
final class PacketPortTest {
  private static final Duration LONG = Duration.ofMinutes(1);
  private static final Duration SHORT = Duration.ofMillis(100);
  private static final int ROOM = 2 << 20;

  private final ScheduledExecutorService network = Executors.newSingleThreadScheduledExecutor();
  private final List<Node> nodes = new ArrayList<>();

  /** For a frame between two nodes, the milliseconds after which each copy of it arrives. */
  private volatile BiFunction<Integer, Integer, List<Integer>> fate = (from, to) -> List.of(0);

  private final class Node implements PacketPort.Way, PacketEnd.Receiver {
    final int number;
    final PacketPort port;
    final PacketEnd end;
    final BlockingQueue<Packet> packets = new LinkedBlockingQueue<>();
    final BlockingQueue<Integer> unreachable = new LinkedBlockingQueue<>();
    final AtomicLong frames = new AtomicLong();
    final AtomicLong bytesSent = new AtomicLong();

    Node(int number, PacketPort.Patience patience) {
      this.number = number;
      this.port = new PacketPort(1, this, patience, new MemoryBudget(ROOM, ROOM, ROOM));
      this.end = port.host(number, address(0), Runnable::run, this);
    }

    @Override
    public Endpoint endpoint() {
      return address(number);
    }

    @Override
    public boolean handsOver() {
      return true;
    }

    @Override
    public void send(
        Endpoint to,
        FrameHeader header,
        byte[] meta,
        Lease payload,
        long bytes,
        SendCallback done,
        boolean own) {
      PacketPort other = nodes.get(to.stream() - 1).port;
      frames.incrementAndGet();
      bytesSent.addAndGet(bytes);
      for (int delay : fate.apply(number, to.stream() - 1)) {
        payload.retain();
        var _ =
            network.schedule(
                () -> {
                  Lease copy = other.lease(bytes);
                  MemorySegment.copy(segment(payload), 0, segment(copy), 0, bytes);
                  payload.close();
                  other.received(header, ByteBuffer.wrap(meta), copy, bytes);
                },
                delay,
                TimeUnit.MILLISECONDS);
      }
      payload.close();
      done.done(SendOutcome.SENT, "");
    }

    @Override
    public void packet(int from, Packet packet) {
      packets.add(packet);
    }

    @Override
    public void unreachable(int host) {
      unreachable.add(host);
    }
  }

  private static MemorySegment segment(Lease lease) {
    return ((Float32Vector) lease.vector()).segment();
  }

  private static Endpoint address(int node) {
    return new Endpoint("test", "", node + 1, null);
  }

  private void start(Duration relay, Duration giveUp) {
    for (int i = 0; i < 3; i++) {
      nodes.add(new Node(i, new PacketPort.Patience(relay, giveUp)));
    }
    for (Node node : nodes) {
      node.end.update(
          2, List.of(new PacketPeer(1, address(1), null), new PacketPeer(2, address(2), null)));
      node.end.open();
    }
  }

  @AfterEach
  void noVectorShouldStayLeased() {
    nodes.forEach(node -> node.port.close());
    network.close();
    assertThat(nodes).allMatch(node -> node.packets.isEmpty() && node.port.leased() == 0);
  }

  private void send(int from, int to, int count) throws InterruptedException {
    PacketEnd sender = nodes.get(from).end;
    for (int i = 0; i < count; i++) {
      sender.send(to, TestPackets.make(sender, i));
    }
    for (int i = 0; i < count; i++) {
      TestPackets.check(nodes.get(to).packets.take(), i);
    }
  }

  @Test
  void packetsShouldArriveOnceAndInOrderOnAnyNetwork() throws InterruptedException {
    long seed = 1;
    System.out.println("seed " + seed);
    Random random = new Random(seed);
    fate = (from, to) -> random.ints(random.nextInt(3), 0, 10).boxed().toList();
    start(LONG, LONG);
    send(1, 2, 120);
    send(2, 0, 16);
  }

  @Test
  void aLinkThatIsSlowerThanAnyTimeoutShouldCarryNothingTwice() throws InterruptedException {
    fate = (from, to) -> List.of(150);
    start(LONG, LONG);
    send(1, 2, 8);
    assertThat(nodes.get(1).bytesSent).hasValue(1 + 4099 + 131_072 + 131_073 + 700_001);
  }

  @Test
  void hostsThatDoNotReachEachOtherShouldGoThroughTheCoordinator() throws InterruptedException {
    fate = (from, to) -> from == 2 && to == 1 ? List.of() : List.of(0);
    start(SHORT, LONG);
    send(1, 2, 16); // Only the acknowledgements are lost.
    send(2, 1, 16);
    assertThat(nodes.getFirst().bytesSent.get()).isGreaterThan(2 * 900_000);
  }

  @Test
  void aHostThatNeverAnswersShouldBeReported() throws InterruptedException {
    fate = (from, to) -> to == 2 ? List.of() : List.of(0);
    start(SHORT, SHORT.multipliedBy(3));
    Node sender = nodes.get(1);
    sender.end.send(2, TestPackets.make(sender.end, 7));
    assertThat(sender.unreachable.take()).isEqualTo(2);
    assertThatThrownBy(() -> sender.end.measure(2).join()).isInstanceOf(RuntimeException.class);
  }

  @Test
  @Tag("nightly")
  void aSenderShouldWaitWhileItsPacketsFillTheReceiversMemory() throws InterruptedException {
    start(LONG, LONG);
    Node sender = nodes.get(1);
    Node receiver = nodes.get(2);
    for (int i = 0; i < 20; i++) {
      sender.end.send(2, TestPackets.make(sender.end, 7 + 8 * i));
    }
    // More frames than all packets have, so the sender has long been polling.
    await().atMost(LONG).until(() -> sender.frames.get() > 121 && receiver.packets.size() >= 2);
    assertThat(receiver.packets).hasSize(ROOM / 700_001);
    assertThat(receiver.port.leased()).isLessThanOrEqualTo(3 + PacketFrames.WINDOW);
    for (int i = 0; i < 20; i++) {
      TestPackets.check(receiver.packets.take(), 7 + 8 * i);
    }
  }

  @Test
  void whatIsPastALimitShouldBeRefused() {
    start(LONG, LONG);
    PacketEnd end = nodes.get(1).end;
    assertThatThrownBy(() -> end.lease(Long.MAX_VALUE))
        .hasMessageContaining("(expected 0 to 268435456)");
    assertThatThrownBy(() -> end.send(2, new Packet(new byte[2049], end.lease(1), 4)))
        .hasMessageContaining("2049 bytes (expected at most 2048)");
    assertThatThrownBy(() -> end.send(2, new Packet(new byte[0], end.lease(256), 1025)))
        .hasMessageContaining("1025 bytes (expected 0 to 1024)");
  }
}
