package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.receptionist.Receptionist;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.JoinSeedNodes;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import akka.serialization.Serializers;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.gateway.Gateway;
import org.estafette.actor.https.HttpsDialer;
import org.estafette.actor.https.HttpsPort;
import org.estafette.actor.https.PortLimits;
import org.estafette.actor.https.Services;
import org.estafette.actor.protocol.ProtocolVersion;
import org.estafette.actor.protocol.RunDescription;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.channel.Endpoint;
import org.estafette.notice.Notices;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.invitation.GatewayAddress;
import org.estafette.training.invitation.Invitation;
import org.estafette.training.invitation.Invitations;
import org.estafette.training.record.Metric;
import org.estafette.training.wire.Protocol;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** If a node and its coordinator have different protocols, both say which one to upgrade. */
@Timeout(120)
@Tag("system")
final class OtherProtocolTest {
  private static final String HOST = "127.0.0.1";
  private static final ObjectMapper CBOR = new CBORMapper();
  private static final Map<String, String> QUIET =
      Map.of("akka.loglevel", "WARNING", "security.open", "true");
  private static final Queue<ServerMessage> HEARD = new ConcurrentLinkedQueue<>();

  /** A played coordinator of the next protocol. */
  private static ActorSystem<Void> coordinator;

  @TempDir Path dir;

  @BeforeAll
  static void start() {
    var server =
        Behaviors.<ServerMessage>receiveMessage(message -> {
          if (message instanceof ServerMessage.DescribeRun m) {
            m.replyTo().tell(description(1));
          } else {
            HEARD.add(message);
          }
          return Behaviors.same();
        });
    coordinator =
        NodeActorSystem.start(
            Behaviors.setup(context -> {
              context
                  .getSystem()
                  .receptionist()
                  .tell(Receptionist.register(ServerMessage.KEY, context.spawn(server, "server")));
              return Behaviors.empty();
            }),
            ConfigReader.read(null, QUIET),
            HOST,
            0,
            List.of(FailoverNotice.SERVER));
    Cluster cluster = Cluster.get(coordinator);
    cluster.manager().tell(new JoinSeedNodes(List.of(cluster.selfMember().address())));
  }

  @AfterAll
  static void end() {
    NodeActorSystem.end(coordinator);
  }

  private static RunDescription description(int ahead) {
    Endpoint server = new Endpoint("elsewhere", "none", 1, null);
    return new RunDescription(
        1,
        Protocol.VERSION + ahead,
        "no settings that this node can read {",
        server,
        null,
        "theirs",
        "",
        "9.3.1",
        1,
        false);
  }

  private static WorkerRole.Plan plan(String join) {
    return new WorkerRole.Plan(
        join, HOST, 0, "node", 1, 0, ConfigReader.set(QUIET), Notices.asLines(_ -> {}));
  }

  private static void assertRefusal(Throwable failure, String toUpgrade) {
    assertThat(failure)
        .hasMessageStartingWith("the coordinator runs Estafette 9.3.1")
        .hasMessageEndingWith(ProtocolVersion.OWN + "; upgrade Estafette on " + toUpgrade)
        .isInstanceOfSatisfying(JoinException.class, e -> assertThat(e.isPermanent()).isTrue());
  }

  @Test
  void aMemberShouldLeaveAndTellTheRunWhy() {
    try (Node node = WorkerRole.start(plan(NodeActorSystem.address(coordinator)), false)) {
      assertThatThrownBy(() -> node.result().get(60, TimeUnit.SECONDS))
          .cause()
          .satisfies(e -> assertRefusal(e, "this node"));
      await().atMost(Duration.ofSeconds(30)).until(() -> !HEARD.isEmpty());
      assertThat(HEARD)
          .singleElement()
          .isInstanceOfSatisfying(
              ServerMessage.NodeFailed.class,
              m -> assertThat(m.reason()).contains("upgrade Estafette"));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "1, AUTO, false, this node",
    "-1, TLS, false, the coordinator",
    "-1, AUTO, true, the coordinator"
  })
  void anInvitedOrPairedNodeShouldAskForNothingElse(
      int ahead, RouteRequest.Mode mode, boolean paired, String toUpgrade) throws IOException {
    Invitations invitations = Invitations.open(dir);
    Services services =
        new Services(
            Map.of(Gateway.DESCRIBE, (_, _) -> CBOR.writeValueAsBytes(description(ahead))),
            new MemberFiles(coordinator, () -> NodeActorSystem.address(coordinator)),
            (_, socket) -> socket.close());
    try (HttpsPort port =
        HttpsPort.start(
            Adapter.toClassic(coordinator), HOST, 0, invitations, PortLimits.DEFAULT, services)) {
      Invitation invitation =
          invitations.issue(List.of(GatewayAddress.of(HOST, port.port())), null, "");
      RouteRequest route = new RouteRequest(mode, invitation, false, paired, Optional.empty());
      try (RouteChoice choice = new RouteChoice(plan("test").routed(route))) {
        assertThatThrownBy(choice::choose).satisfies(e -> assertRefusal(e, toUpgrade));
      }
    }
  }

  @Test
  void aCoordinatorShouldAnswerAnInvitedNodeAndTellItsOwnUserOnce() throws Exception {
    Queue<Metric> metrics = new ConcurrentLinkedQueue<>();
    byte[] request = CBOR.writeValueAsBytes(Map.of("release", "0.8.0", "newest", 6, "wire", 2));
    try (InvitingRun run = new InvitingRun(dir, 0, metrics::add);
        HttpsDialer dialer = HttpsDialer.of(run.invitation)) {
      for (int i = 0; i < 2; i++) {
        assertThat(CBOR.readTree(dialer.call(Gateway.DESCRIBE, request)).path("wire").asInt())
            .isEqualTo(Protocol.VERSION);
      }
      await()
          .atMost(Duration.ofSeconds(30))
          .untilAsserted(() ->
              assertThat(metrics.stream().map(Metric::toString).filter(m -> m.contains("upgrade")))
                  .singleElement()
                  .asString()
                  .contains("runs Estafette 0.8.0", "upgrade Estafette on the node at " + HOST));
    }
  }

  /**
   * Without these names and fields, nodes of different protocols would only wait for each other.
   */
  @Test
  void whatNodesOfEveryProtocolLookForShouldKeepItsName() throws IOException {
    Serialization serialization = SerializationExtension.get(Adapter.toClassic(coordinator));
    assertThat(
            List.of(
                ServerMessage.KEY,
                new ServerMessage.DescribeRun(coordinator.deadLetters()),
                description(0),
                new ServerMessage.NodeFailed("", "", "", false)))
        .map(message -> Serializers.manifestFor(serialization.findSerializerFor(message), message))
        .containsExactly(
            "org.estafette.actor.node.ServerMessage",
            "org.estafette.actor.node.ServerMessage$DescribeRun",
            "org.estafette.actor.node.RunDescription",
            "estafette.NodeFailed");
    assertThat(ServerMessage.KEY.id()).isEqualTo("estafette-server");
    assertThat(coordinator.name() + "/" + DescriptionActor.NAME).isEqualTo("estafette/door");
    assertThat(serialization.findSerializerFor(description(0)).identifier()).isEqualTo(33);
    assertThat(CBOR.readTree(serialization.serialize(description(0)).get()).fieldNames())
        .toIterable()
        .contains("run", "wire", "config", "server", "name", "address", "release");
  }
}
