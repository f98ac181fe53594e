package org.estafette.actor.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.estafette.actor.https.Caller;
import org.estafette.actor.protocol.HostMessage;
import org.estafette.actor.protocol.HostOffer;
import org.estafette.actor.protocol.HostPurpose;
import org.estafette.actor.protocol.NodeFacts;
import org.estafette.actor.protocol.RunDescription;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.algorithm.ExchangeTag;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.NeighbourModel;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Update;
import org.estafette.channel.FrameHeader;
import org.estafette.channel.SendCallback;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.Lease;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.exchange.PortPlan;
import org.estafette.training.transport.ChannelSettings;
import org.estafette.training.transport.Frame;
import org.estafette.training.transport.PacketFrames;
import org.estafette.training.transport.TensorPort;
import org.estafette.training.wire.Payloads;
import org.estafette.training.wire.UpdateCodec;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the run's actor gets to see of a guest that sends whatever it likes. */
@Timeout(120)
@Tag("system")
final class GatewayTest {
  private static final NodeFacts FACTS = new NodeFacts("", "", "", false);
  private static final long RUN = System.nanoTime();
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final ActorTestKit KIT =
      ActorTestKit.create(
          ConfigFactory.parseString("akka.actor.provider = local")
              .withFallback(ConfigFactory.defaultReference()));
  private static final TensorPort PORT =
      new TensorPort(
          ChannelSettings.driver(
                  ConfigReader.read(null, Map.of("channel.term", "512KiB")), RUN, "gateway")
              .build(),
          "",
          null,
          new Payloads(Layout.of("x", 128), List.of()),
          PortPlan.holding(8),
          lost -> {});

  private final TestProbe<ServerMessage> server = KIT.createTestProbe();
  private final TestProbe<HostMessage.ToCoordinator> hosts = KIT.createTestProbe();
  private final Pipe control = new Pipe();
  private final Pipe bulk = new Pipe();
  private final Set<String> revoked = ConcurrentHashMap.newKeySet();
  private Gateway gateway;
  private ActorRef<WorkerMessage> standIn;

  @AfterEach
  void closeGateway() {
    gateway.close();
    server.expectTerminated(standIn, PATIENCE);
    assertThat(PORT.leased()).isZero();
  }

  @AfterAll
  static void close() {
    PORT.close();
    KIT.shutdownTestKit();
  }

  /** Links the guest "laptop", whose worker gets slot 3 in its second incarnation. */
  private void link(Duration tick) throws IOException {
    RunDescription run =
        new RunDescription(RUN, 1, "", PORT.endpoint(), null, "", "", "", RUN, false);
    gateway =
        new Gateway(
            KIT.system(),
            run,
            PORT,
            CompletableFuture.completedFuture(server.ref()),
            hosts.ref()::tell,
            id -> !revoked.contains(id),
            tick);
    Caller caller = new Caller("id", InetAddress.getLoopbackAddress());
    gateway.accept(caller, control.otherEnd());
    gateway.accept(caller, bulk.otherEnd());
    tell(0, new LinkMessage.Hello(RUN, "laptop", 1));
    tell(1, new LinkMessage.Enrol("laptop", false, FACTS));
    String ticket = next(LinkMessage.Welcome.class).ticket();
    Handshake.send(bulk, ControlCodec.FROM_GUEST, new LinkMessage.Attach(ticket));
    standIn = server.expectMessageClass(ServerMessage.Register.class, PATIENCE).worker();
    standIn.tell(new WorkerMessage.Registered(3, 2, 1, PORT.endpoint(), List.of()));
    next(WorkerMessage.Registered.class);
  }

  private void tell(int worker, Object message) {
    tell(control, worker, message);
  }

  private static void tell(Pipe control, int worker, Object message) {
    control.send(ByteBuffer.wrap(ControlCodec.FROM_GUEST.write(new Envelope(worker, message))));
  }

  private <M> M next(Class<M> type) throws IOException {
    return next(control, type);
  }

  private static <M> M next(Pipe control, Class<M> type) throws IOException {
    while (true) {
      ByteBuffer bytes = control.receive();
      Object message =
          bytes.hasRemaining() ? ControlCodec.FROM_GATEWAY.read(bytes).message() : null;
      if (type.isInstance(message)) {
        return type.cast(message);
      }
    }
  }

  private void assertGone(String why) {
    ServerMessage.Deregister gone =
        server.expectMessageClass(ServerMessage.Deregister.class, PATIENCE);
    assertThat(gone.slot()).isEqualTo(3);
    assertThat(gone.failure()).contains(why);
  }

  @Test
  void aGuestShouldSpeakOnlyForItsOwnWorker() throws IOException {
    link(Duration.ofMinutes(1));
    tell(0, new ServerMessage.Deregister(0, 1, null));
    tell(0, new ServerMessage.Deregister(3, 3, null));
    tell(0, new ServerMessage.WorkerPaused(3, 2, 1));
    server.expectMessage(PATIENCE, new ServerMessage.WorkerPaused(3, 2, 1));

    tell(2, new LinkMessage.Enrol("local-0", false, FACTS));
    assertGone("not that of its node");
  }

  @Test
  void aGuestThatSendsWhatOnlyMembersMayShouldBeDropped() throws IOException {
    link(Duration.ofMinutes(1));
    tell(0, new ServerMessage.Died("local-0", 9));
    assertGone("unknown name");
  }

  @Test
  void aGuestShouldPushOnlyForItsOwnWorker() throws IOException {
    link(Duration.ofMinutes(1));
    Queue<Update> arrived = new ConcurrentLinkedQueue<>();
    PORT.register(PeerId.SERVER, arrived::add);
    send(0, 2, 0, 2);
    send(3, 2, 0, 2);
    send(3, 2, 3, 9);
    send(3, 2, 3, 2);
    await().atMost(PATIENCE).until(() -> !arrived.isEmpty());
    assertThat(arrived).singleElement().extracting(Update::header).isEqualTo(header(3, 2));
    arrived.forEach(Update::discard);
  }

  private static Header header(int slot, int incarnation) {
    return new Header(RUN, PeerId.worker(slot), incarnation, 1, 1, 0, 0);
  }

  /** Sends a model whose frame may name another sender than its own header does. */
  private void send(int frameSlot, int frameIncarnation, int slot, int incarnation)
      throws IOException {
    try (Lease vector = PORT.lease()) {
      byte[] meta =
          UpdateCodec.write(
              new NeighbourModel(header(slot, incarnation), ExchangeTag.MODEL, vector));
      FrameHeader frame =
          new FrameHeader(RUN, frameSlot, frameIncarnation, 1, PeerId.SERVER.slot());
      new FrameWriter(bulk).write(new Frame(frame, meta, vector, 512, -1, SendCallback.IGNORE));
    }
  }

  private static LinkMessage.EnrolHost host(String key) {
    return new LinkMessage.EnrolHost(key, new HostPurpose("stage"), FACTS, new HostOffer(1, 1), 0);
  }

  @Test
  void aGuestShouldSpeakOnlyForItsOwnHosts() throws Exception {
    link(Duration.ofMinutes(1));
    tell(2, host("laptop"));
    hosts
        .expectMessageClass(HostMessage.RegisterHost.class, PATIENCE)
        .actor()
        .tell(new HostMessage.HostRegistered(7, PORT.endpoint(), 7, List.of()));
    next(HostMessage.HostRegistered.class);

    tell(0, new HostMessage.HostLeft(6, null));
    tell(0, new HostMessage.HostLeft(0, null));
    tell(0, new HostMessage.HostLinkFailed(7, 6));
    hosts.expectMessage(PATIENCE, new HostMessage.HostLinkFailed(7, 6));

    long before = PORT.stats().framesReceived();
    try (Lease vector = PORT.lease()) {
      for (int sender : new int[] {6, 0, 7}) {
        FrameHeader header = PacketFrames.header(RUN, sender, 5, 0);
        new FrameWriter(bulk)
            .write(new Frame(header, new byte[0], vector, 4, -1, SendCallback.IGNORE));
      }
      new FrameWriter(bulk)
          .write(
              new Frame(
                  PacketFrames.header(RUN, 7, 0, 0),
                  new byte[0],
                  Lease.unpooled(Float32Vector.allocate(40_000)),
                  131_073,
                  -1,
                  SendCallback.IGNORE));
    }
    assertGone("131073 bytes (expected at most 131072)");
    assertThat(PORT.stats().framesReceived()).isEqualTo(before + 1);
    assertThat(hosts.expectMessageClass(HostMessage.HostLeft.class, PATIENCE).host()).isEqualTo(7);
  }

  @Test
  void aHostWithTheKeyOfAnotherNodeShouldEndTheLink() throws IOException {
    link(Duration.ofMinutes(1));
    tell(2, host("local-0"));
    assertGone("a host's key is not that of its node");
  }

  @Test
  void tooManyHostsShouldEndTheLink() throws IOException {
    link(Duration.ofMinutes(1));
    for (int i = 0; i <= GuestHosts.MAX_HOSTS; i++) {
      tell(2 + i, host("laptop-" + i));
    }
    assertGone("more than 16 hosts");
  }

  @Test
  void aFrameLongerThanTheModelShouldEndTheLink() throws IOException {
    link(Duration.ofMinutes(1));
    bulk.send(ByteBuffer.allocate(FrameWriter.HEADER_BYTES).putLong(5 * Long.BYTES, 513));
    assertGone("513 bytes (expected at most 512)");
  }

  @Test
  void aMessageThatWouldFailInTheRunsActorShouldEndTheLink() throws IOException {
    link(Duration.ofMinutes(1));
    tell(0, new ServerMessage.Rewired(3, 2, 1, null));
    assertGone("Rewired lacks a field");
  }

  @Test
  void aSilentGuestShouldLoseItsWorkers() throws IOException {
    link(Duration.ofMillis(100));
    assertGone("no sign of life for 2 s");
  }

  @Test
  void aGuestShouldLearnNoAddressOfItsNeighbours() throws IOException {
    link(Duration.ofMinutes(1));
    TestProbe<WorkerMessage> neighbour = KIT.createTestProbe();
    standIn.tell(
        new WorkerMessage.LiveWorkers(
            1, List.of(new WorkerMessage.Address(0, 1, neighbour.ref(), PORT.endpoint()))));
    assertThat(next(LinkMessage.Peers.class).live()).containsExactly(new LinkMessage.Peer(0, 1));

    WorkerMessage.NeighbourPull own = new WorkerMessage.NeighbourPull(RUN, 3, 2, 1, 1, 0, 0, 1);
    tell(
        0,
        new LinkMessage.ToNeighbour(0, new WorkerMessage.NeighbourPull(RUN, 4, 2, 1, 1, 0, 0, 1)));
    tell(0, new LinkMessage.ToNeighbour(0, own));
    neighbour.expectMessage(PATIENCE, own);
  }

  /** Greets with the key "laptop", and returns the answer. */
  private Object greet(String invitation, long instance, Pipe newControl) throws IOException {
    Caller caller = new Caller(invitation, InetAddress.getLoopbackAddress());
    gateway.accept(caller, newControl.otherEnd());
    Handshake.send(
        newControl, ControlCodec.FROM_GUEST, new LinkMessage.Hello(RUN, "laptop", instance));
    Object answer = Handshake.receive(newControl, ControlCodec.FROM_GATEWAY);
    if (answer instanceof LinkMessage.Welcome welcome) {
      Pipe newBulk = new Pipe();
      gateway.accept(caller, newBulk.otherEnd());
      Handshake.send(newBulk, ControlCodec.FROM_GUEST, new LinkMessage.Attach(welcome.ticket()));
    }
    return answer;
  }

  @Test
  void aGuestWithANewAddressShouldReplaceItsFormerLink() throws IOException {
    link(Duration.ofMinutes(1));
    greet("id", 1, new Pipe());
    assertGone("it has dialed again");
  }

  @ParameterizedTest
  @ValueSource(strings = {"id", "other"})
  void aGuestShouldNotDisplaceALiveOneWhoseKeyItKnows(String invitation) throws IOException {
    link(Duration.ofMinutes(1));
    assertThat(greet(invitation, 3, new Pipe()))
        .isEqualTo(new LinkMessage.Refused(WorkerMessage.Replaced.taken("laptop"), false));
    tell(0, new ServerMessage.WorkerPaused(3, 2, 1));
    server.expectMessage(PATIENCE, new ServerMessage.WorkerPaused(3, 2, 1));
  }

  @Test
  void aGuestThatWasStartedAnewShouldReplaceItsSilentPredecessor() throws IOException {
    link(Duration.ofMillis(300));
    await().atMost(PATIENCE).until(() -> greet("id", 3, new Pipe()) instanceof LinkMessage.Welcome);
    assertThat(server.expectMessageClass(ServerMessage.Deregister.class, PATIENCE).slot())
        .isEqualTo(3);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theKeyOfAGuestThatHasLeftShouldStayWithItsInvitationWhileThatHolds(boolean isRevoked)
      throws IOException {
    link(Duration.ofMinutes(1));
    tell(0, new LinkMessage.Leaving());
    assertGone("has left");
    await().atMost(PATIENCE).until(() -> gateway.guests() == 0);
    if (isRevoked) {
      revoked.add("id");
    }

    Pipe other = new Pipe();
    greet("other", 3, other);
    tell(other, 1, new LinkMessage.Enrol("laptop", false, FACTS));
    if (isRevoked) {
      server.expectMessageClass(ServerMessage.Register.class, PATIENCE);
    } else {
      assertThat(next(other, LinkMessage.Refused.class).reason()).contains("another invitation");
    }
  }

  @Test
  void aGuestShouldNotSpeakForASlotThatHasGoneToAnother() throws IOException {
    link(Duration.ofMinutes(1));
    standIn.tell(new WorkerMessage.Replaced());
    next(WorkerMessage.Replaced.class);
    tell(0, new ServerMessage.ModelReceived(1, 3));
    tell(0, new ServerMessage.NodeFailed("local-0", "host", "why", true));
    server.expectMessage(PATIENCE, new ServerMessage.NodeFailed("laptop", "host", "why", true));
  }

  @Test
  void aRevokedGuestShouldBeOutAndNotReturnThroughASocketThatIsOpenAlready() throws IOException {
    link(Duration.ofMillis(300));
    revoked.add("id");
    assertGone("revoked");
    assertThat(greet("id", 1, new Pipe()))
        .isEqualTo(new LinkMessage.Refused(GuestSession.revoked("id"), true));
  }
}
