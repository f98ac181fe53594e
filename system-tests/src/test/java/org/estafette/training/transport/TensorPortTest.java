package org.estafette.training.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.BitSet;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.estafette.algorithm.ExchangeTag;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.NamedSums;
import org.estafette.algorithm.NeighbourModel;
import org.estafette.algorithm.NeighbourShare;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.Outline;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.codec.CodecProvider;
import org.estafette.algorithm.codec.EncodedVector;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.method.Methods;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.channel.Endpoint;
import org.estafette.memory.Layout;
import org.estafette.memory.Lease;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.exchange.PortPlan;
import org.estafette.training.wire.Payloads;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Who may send what to whom; through shared memory, from a port to itself. */
@Timeout(30)
@Tag("system")
final class TensorPortTest {
  private static final long RUN = System.nanoTime();
  private static final PeerId ALICE = PeerId.worker(0);
  private static final PeerId BOB = PeerId.worker(1);

  private final TensorPort port =
      new TensorPort(
          ChannelSettings.driver(
                  ConfigReader.read(null, java.util.Map.of("channel.term", "512KiB")), RUN, "port")
              .build(),
          "",
          null,
          new Payloads(Layout.of("x", 100), List.of()),
          PortPlan.holding(8),
          lost -> {});
  private final Queue<Update> toBob = new ConcurrentLinkedQueue<>();
  private final Queue<Update> toServer = new ConcurrentLinkedQueue<>();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();

  TensorPortTest() {
    port.register(BOB, toBob::add);
    port.register(PeerId.SERVER, toServer::add);
  }

  @AfterEach
  void close() {
    toBob.forEach(Update::discard);
    toServer.forEach(Update::discard);
    port.close();
    assertThat(port.leased()).isZero();
    assertThat(failures).isEmpty();
  }

  private static Header header(PeerId sender, long sequence) {
    return new Header(RUN, sender, 1, sequence, 3, 4, 5);
  }

  private Lease filled(double value) {
    Lease lease = port.lease();
    lease.vector().fill(value);
    return lease;
  }

  private void send(PeerId to, Update update) {
    port.send(port.endpoint(), to, update, failures::add);
  }

  @Test
  void shouldCarryModelsAndSharesFromWorkerToWorkerAndModelsToTheRunActor() {
    send(BOB, new NeighbourModel(header(ALICE, 1), new ExchangeTag(2, 1, 3.5), filled(0.25)));
    send(BOB, new NeighbourShare(header(ALICE, 2), ExchangeTag.MODEL, filled(0.5)));
    send(PeerId.SERVER, new NeighbourModel(header(BOB, 1), ExchangeTag.MODEL, filled(0.75)));
    await().until(() -> toBob.size() == 2 && toServer.size() == 1);
    assertThat(toBob.peek())
        .isInstanceOfSatisfying(
            NeighbourModel.class,
            m -> {
              assertThat(m.header()).isEqualTo(header(ALICE, 1));
              assertThat(m.tag()).isEqualTo(new ExchangeTag(2, 1, 3.5));
              assertThat(m.parameters().vector().get(99)).isEqualTo(0.25);
            });
    assertThat(port.unreadable()).isZero();
  }

  @Test
  void shouldCarryAnOutlineAndNamedSumsInPlaceOfTheirTensors() {
    Outline outline = new Outline(2, 1, 4, new byte[] {3}, Outline.Sample.of(new double[] {1, -1}));
    PseudoGradient push =
        new PseudoGradient(header(ALICE, 1), filled(1), new RoundReport(1, 1, 1, 1, 0), outline);
    NamedSums sums = new NamedSums(List.of(new NamedSums.Change(5, 1, 3, new BitSet())), 2, 1);
    GlobalModel answer =
        new GlobalModel(
            header(PeerId.SERVER, 1), Update.NO_TENSOR, 1, new Outcome.Welcome(), null, 7, sums);
    send(PeerId.SERVER, push);
    send(BOB, answer);
    await().until(() -> toBob.size() == 1 && toServer.size() == 1);
    assertThat(toServer.peek()).usingRecursiveComparison().isEqualTo(push.with(Update.NO_TENSOR));
    assertThat(toBob).containsExactly(answer);
  }

  private void sendModel(PeerId to) {
    send(to, new GlobalModel(header(PeerId.SERVER, 1), filled(1), 0, new Outcome.Welcome(), null));
  }

  @Test
  void aModelForAScriptShouldWaitForItsWorkerToLearnItsSlot() {
    sendModel(TensorPort.evaluatorOf(ALICE));
    sendModel(TensorPort.evaluatorOf(ALICE));
    sendModel(BOB);
    await().until(() -> toBob.size() == 1); // Frames arrive in order.

    port.register(TensorPort.evaluatorOf(ALICE), toBob::add);

    assertThat(toBob).hasSize(3);
  }

  @Test
  void aModelForAScriptThatIsGoneShouldBeDropped() {
    sendModel(TensorPort.evaluatorOf(ALICE));

    await().until(() -> port.unreadable() == 1);
  }

  @Test
  void shouldDropUpdatesOfTheWrongKindForTheirDestination() {
    RoundReport report = new RoundReport(1, 1, 1, 1, 0);
    send(BOB, new PseudoGradient(header(ALICE, 1), filled(1), report));
    send(PeerId.SERVER, new NeighbourShare(header(ALICE, 2), ExchangeTag.MODEL, filled(1)));
    send(BOB, new NeighbourModel(header(PeerId.SERVER, 3), ExchangeTag.MODEL, filled(1)));
    send(
        PeerId.SERVER,
        new GlobalModel(header(ALICE, 4), filled(1), 0, new Outcome.Welcome(), null));
    send(PeerId.worker(7), new NeighbourModel(header(ALICE, 5), ExchangeTag.MODEL, filled(1)));
    await().until(() -> port.unreadable() == 5);
    assertThat(toBob).isEmpty();
    assertThat(toServer).isEmpty();
  }

  @Test
  void theThroughputShouldBeMeasuredOnLongAnswersOnly() {
    Endpoint far = new Endpoint("another machine", "", 1, null);
    Layout layout = Layout.of("x", 2_000_000);
    try (TensorPort large =
        new TensorPort(
            ChannelSettings.driver(
                    ConfigReader.read(null, java.util.Map.of("channel.term", "512KiB")),
                    RUN,
                    "large")
                .build(),
            "",
            null,
            new Payloads(layout, List.of()),
            PortPlan.holding(4),
            lost -> {})) {
      large.register(BOB, toBob::add);

      assertThat(large.bytesPerSecond(far)).as("an answer will tell").isNaN();

      large.send(
          large.endpoint(),
          BOB,
          new GlobalModel(header(PeerId.SERVER, 1), large.lease(), 0, new Outcome.Welcome(), null),
          failures::add);
      await().until(() -> toBob.size() == 1);
      assertThat(large.bytesPerSecond(far)).isFinite().isPositive();
      assertThat(large.bytesPerSecond(large.endpoint())).isInfinite();
      toBob.remove().discard();
    }
    assertThat(port.bytesPerSecond(far)).isInfinite();
  }

  @Test
  void shouldReleaseUpdatesThatArriveAfterTheirSinkIsClosed() {
    Queue<Update> told = new ConcurrentLinkedQueue<>();
    UpdateSink sink = new UpdateSink(told::add);
    sink.accept(new NeighbourModel(header(ALICE, 1), ExchangeTag.MODEL, filled(1)));
    sink.close();
    sink.accept(new NeighbourModel(header(ALICE, 2), ExchangeTag.MODEL, filled(1)));
    assertThat(told).hasSize(1);
    told.forEach(Update::discard);
    assertThat(port.leased()).isZero();
  }

  @Test
  void anEncodedPushShouldArriveBitForBitAndUseFewerBytes() {
    Layout layout = Layout.of("x", 10_000);
    CodecProvider codec = Methods.of(CodecProvider.class).get("8-bit");
    PushEncoder encoder =
        PushEncoder.of(codec, new CodecProvider.Request(layout, 1, OptionValues.none()))
            .orElseThrow();
    try (TensorPort port =
        new TensorPort(
            ChannelSettings.driver(
                    ConfigReader.read(null, java.util.Map.of("channel.term", "512KiB")),
                    RUN,
                    "packed")
                .build(),
            "",
            null,
            new Payloads(layout, List.of(codec)),
            PortPlan.holding(4),
            lost -> {})) {
      port.register(PeerId.SERVER, toServer::add);
      RoundReport report = new RoundReport(1, 1, 1, 1, 0);
      EncodedVector small = new EncodedVector(port.lease());
      for (int i = 0; i < 10_000; i++) {
        small.vector().set(i, (i % 255 - 127) / 64.0);
      }
      encoder.encode(small, 0, 1, 1);
      port.send(
          port.endpoint(),
          PeerId.SERVER,
          new PseudoGradient(header(ALICE, 1), small, report),
          failures::add);
      await().until(() -> toServer.size() == 1);
      assertThat(port.stats().bytesSent()).isBetween(10_000L, 11_000L);
      EncodedVector asItIs = new EncodedVector(port.lease());
      asItIs.vector().fill(0.1);
      asItIs.vector().set(7, Double.NaN);
      encoder.encode(asItIs, 0, 1, 2);
      port.send(
          port.endpoint(),
          PeerId.SERVER,
          new PseudoGradient(header(ALICE, 2), asItIs, report),
          failures::add);
      await().until(() -> toServer.size() == 2);
      PseudoGradient first = (PseudoGradient) toServer.remove();
      PseudoGradient second = (PseudoGradient) toServer.remove();
      for (int i = 0; i < 10_000; i++) {
        assertThat(first.delta().vector().get(i)).isEqualTo((i % 255 - 127) / 64.0);
      }
      assertThat(second.delta().vector().get(7)).isNaN();
      first.discard();
      second.discard();
      assertThat(port.leased()).isZero();
      assertThat(port.unreadable()).isZero();
    }
  }
}
