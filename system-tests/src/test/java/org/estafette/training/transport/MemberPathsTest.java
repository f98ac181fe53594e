package org.estafette.training.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.estafette.algorithm.ExchangeTag;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.NeighbourModel;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.PeerId;
import org.estafette.channel.ChannelConfig;
import org.estafette.channel.Endpoint;
import org.estafette.memory.Layout;
import org.estafette.memory.Lease;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.exchange.PortPlan;
import org.estafette.training.wire.Payloads;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Tag("system")
final class MemberPathsTest {
  private static final long RUN = System.nanoTime();
  private static final int LENGTH = 10_000;
  private static final RunConfig CONFIG = ConfigReader.read(null, Map.of("channel.term", "512KiB"));

  private static TensorPort port(ChannelConfig config) {
    Payloads payloads = new Payloads(Layout.of("x", LENGTH), List.of());
    return new TensorPort(config, "", null, payloads, PortPlan.holding(8), _ -> {});
  }

  @Test
  void theBytesOfTheServerShouldCountAsTheyArrive() {
    AtomicLong counted = new AtomicLong();
    try (TensorPort hub = port(ChannelSettings.driver(CONFIG, RUN, "hub").build());
        TensorPort member = port(ChannelSettings.driver(CONFIG, RUN, "member").build())) {
      member.register(
          PeerId.worker(0),
          update -> {
            update.discard();
            counted.set(member.serverBytes());
          });
      Header header = new Header(RUN, PeerId.SERVER, 0, 1, 1, 0, 0);
      GlobalModel model = new GlobalModel(header, hub.lease(), 0, new Outcome.Welcome(), null);
      hub.send(member.endpoint(), PeerId.worker(0), model, _ -> {});

      await().atMost(Duration.ofSeconds(60)).until(() -> counted.get() > 0);
      assertThat(counted).hasValue((long) Float.BYTES * LENGTH);
    }
  }

  /** The receiver's UDP address swallows everything, and the coordinator does not need it. */
  @Test
  void framesForAMemberThatCannotBeReachedShouldGoThroughTheCoordinator() throws Exception {
    Queue<String> seen = new ConcurrentLinkedQueue<>();
    try (DatagramSocket hole = new DatagramSocket(0, InetAddress.getLoopbackAddress());
        TensorPort hub = port(ChannelSettings.driver(CONFIG, RUN, "hub").build());
        TensorPort sender = port(ChannelSettings.driver(CONFIG, RUN, "sender").build());
        TensorPort receiver =
            port(
                ChannelSettings.sharing(
                    CONFIG, RUN, "receiver", Path.of(hub.endpoint().directory())))) {
      String udp = Endpoint.at(hole.getLocalAddress().getHostAddress(), hole.getLocalPort());
      receiver.register(
          PeerId.worker(1),
          update -> {
            double last = ((NeighbourModel) update).parameters().vector().get(LENGTH - 1);
            seen.add(update.header().sender() + " " + last);
            update.discard();
          });
      sender.coordinatorAt(hub.endpoint());
      for (int i = 1; i <= 3; i++) {
        Lease model = sender.lease();
        model.vector().fill(i);
        Header header = new Header(RUN, PeerId.worker(0), 1, i, 1, 0, i);
        sender.send(
            receiver.endpoint().advertised(udp),
            PeerId.worker(1),
            new NeighbourModel(header, ExchangeTag.MODEL, model),
            seen::add);
      }

      await().atMost(Duration.ofSeconds(60)).until(() -> seen.size() == 3);
      assertThat(seen).containsExactly("worker-0 1.0", "worker-0 2.0", "worker-0 3.0");
      assertThat(sender.badPaths()).isEqualTo(Map.of(udp, 0));
      await().until(() -> sender.leased() + hub.leased() + receiver.leased() == 0);
    }
  }
}
