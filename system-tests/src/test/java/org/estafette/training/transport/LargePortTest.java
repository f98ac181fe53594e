package org.estafette.training.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.Update;
import org.estafette.channel.ChannelConfig;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Layout;
import org.estafette.memory.Lease;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.exchange.PortPlan;
import org.estafette.training.wire.Payloads;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A server's port with the plan for a large model. */
@Timeout(60)
@Tag("system")
final class LargePortTest {
  private static final long RUN = System.nanoTime();
  private static final int LENGTH = 50_000;
  private static final RunConfig CONFIG = ConfigReader.read(null, Map.of("channel.term", "512KiB"));

  private final List<TensorPort> ports = new ArrayList<>();
  private final BlockingQueue<Update> pushes = new LinkedBlockingQueue<>();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final ChannelConfig own =
      ChannelSettings.driver(CONFIG, RUN, "turns").leaseTimeout(Duration.ofMillis(1)).build();
  private final TensorPort server = open(own, new PortPlan(18, true, true, 0));

  LargePortTest() {
    server.register(PeerId.SERVER, pushes::add);
  }

  @AfterEach
  void close() {
    pushes.forEach(Update::discard);
    ports.reversed().forEach(TensorPort::close);
    assertThat(ports).allMatch(port -> port.leased() == 0);
    assertThat(failures).isEmpty();
  }

  private TensorPort open(ChannelConfig config, PortPlan plan) {
    Payloads payloads = new Payloads(Layout.of("x", LENGTH), List.of());
    ports.add(new TensorPort(config, "", null, payloads, plan, lost -> {}));
    return ports.getLast();
  }

  private FlatVector push(TensorPort from, TensorPort to, int slot) {
    Lease delta = from.lease();
    FlatVector vector = delta.vector();
    vector.fill(slot);
    Header header = new Header(RUN, PeerId.worker(slot), 1, 1, 1, 0, 1);
    Update push = new PseudoGradient(header, delta, new RoundReport(1, 1, 1, 1, 0));
    from.send(to.endpoint(), PeerId.SERVER, push, failures::add);
    return vector;
  }

  @Test
  void eightNodesShouldShareOneBufferAndNeverTimeOutWhileTheyWait() throws Exception {
    for (int slot = 0; slot < 8; slot++) {
      ChannelConfig node = ChannelSettings.sharing(CONFIG, RUN, "node-" + slot, own.directory());
      push(open(node, PortPlan.holding(3)), server, slot);
    }
    await().atMost(Duration.ofSeconds(30)).until(() -> server.stats().leaseWaits() >= 7);
    for (int i = 0; i < 8; i++) {
      PseudoGradient push = (PseudoGradient) pushes.take();
      assertThat(push.delta().vector().get(LENGTH - 1)).isEqualTo(push.header().sender().slot());
      push.discard();
    }
    assertThat(server.mostLeased()).isEqualTo(1);
    assertThat(server.stats().refused().values().stream().reduce(0L, Long::sum)).isZero();
  }

  @Test
  void aPushShouldNotWaitForAnswersToTheServersOwnWorkers() throws Exception {
    ChannelConfig config = ChannelSettings.sharing(CONFIG, RUN, "copying", own.directory());
    TensorPort copying = open(config, new PortPlan(1, true, false, 0));
    BlockingQueue<Update> answers = new LinkedBlockingQueue<>();
    copying.register(PeerId.SERVER, pushes::add);
    copying.register(PeerId.worker(0), answers::add);
    // The first answer takes the only buffer, and the others fill the stream.
    int versions = 12;
    for (int i = 1; i <= versions; i++) {
      Header header = new Header(RUN, PeerId.SERVER, 0, i, 1, i, 1);
      Update answer = new GlobalModel(header, copying.lease(), 1, new Outcome.Welcome(), null);
      copying.send(copying.endpoint(), PeerId.worker(0), answer, failures::add);
    }
    await().atMost(Duration.ofSeconds(30)).until(() -> copying.stats().leaseWaits() == 1);
    push(server, copying, 1);
    pushes.take().discard();
    long waits = copying.stats().leaseWaits();
    int queued = copying.queued(copying.endpoint());
    for (int i = 0; i < versions; i++) {
      answers.take().discard();
    }
    assertThat(queued).isGreaterThan(PortPlan.ANSWERS_IN_TURN);
    assertThat(waits).isEqualTo(1);
  }

  @Test
  void aWorkerAtTheSamePortShouldHandOverItsVectorAndBeCounted() {
    FlatVector sent = push(server, server, 3);
    assertThat(pushes)
        .singleElement()
        .isInstanceOfSatisfying(
            PseudoGradient.class, push -> assertThat(push.delta().vector()).isSameAs(sent));
    assertThat(server.pushBytes()).isEqualTo(Float.BYTES * LENGTH);
    assertThat(server.stats().bytesReceived()).isGreaterThan(Float.BYTES * LENGTH);
  }
}
