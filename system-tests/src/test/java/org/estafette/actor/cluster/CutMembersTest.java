package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.ExtendedActorSystem;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import akka.remote.RemoteActorRefProvider;
import akka.remote.testkit.Blackhole;
import akka.remote.testkit.Direction;
import akka.remote.testkit.SetThrottle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.estafette.actor.discovery.HostPort;
import org.estafette.actor.discovery.PortProbe;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.run.TestKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members that reach the coordinator stay, whether or not they reach each other. */
@Timeout(180)
@Tag("system")
final class CutMembersTest {
  private RunConfig config = config("1s");
  private final List<Node> nodes = new ArrayList<>();
  private volatile Supplier<Duration> silenceInFolder = () -> Duration.ZERO;

  /** Its address is the highest, so that another member is Akka's leader. */
  private final Node coordinator = start("127.0.0.9", FailoverNotice.SERVER);

  private static RunConfig config(String farewell) {
    return TestKeys.in(
        ConfigReader.read(
            null,
            Map.of(
                "cluster.failure-detection", "quick",
                "akka.cluster.failure-detector.acceptable-heartbeat-pause", "4s",
                "akka.remote.artery.advanced.shutdown-flush-timeout", farewell,
                "akka.remote.artery.advanced.test-mode", "on")));
  }

  private Node start(String host, String name) {
    Role role =
        new Role() {
          @Override
          List<String> clusterRoles() {
            return List.of(name);
          }

          @Override
          Optional<Duration> serverSilence() {
            return Optional.of(silenceInFolder.get())
                .filter(_ -> name.equals(FailoverNotice.SERVER));
          }
        };
    nodes.add(Node.start(config, host, 0, new CompletableFuture<>(), List.of(role)));
    return nodes.getLast();
  }

  private Node enter(Node node) {
    Cluster.get(node.system()).manager().tell(new Join(coordinator.system().address()));
    await().atMost(Duration.ofSeconds(60)).until(node::isMember);
    return node;
  }

  private Node join(String role) {
    return enter(start("127.0.0.1", role));
  }

  @AfterEach
  void end() {
    nodes.forEach(node -> NodeActorSystem.abandon(node.system()));
    nodes.forEach(Node::close);
  }

  private static void cut(Node node, Direction direction, Node... others) {
    ExtendedActorSystem system = (ExtendedActorSystem) node.system().classicSystem();
    for (Node other : others) {
      var _ =
          ((RemoteActorRefProvider) system.provider())
              .transport()
              .managementCommand(
                  new SetThrottle(other.system().address(), direction, Blackhole.getInstance()));
    }
  }

  private static void awaitMembers(Node... expected) {
    await()
        .atMost(Duration.ofSeconds(60))
        .untilAsserted(() ->
            assertThat(NodeActorSystem.members(expected[0].system()))
                .allMatch(member -> member.status().equals(MemberStatus.up()))
                .map(member -> NodeActorSystem.address(member).toString())
                .containsExactlyInAnyOrderElementsOf(
                    Stream.of(expected).map(Node::address).toList()));
  }

  @ParameterizedTest
  @ValueSource(strings = {WorkerRole.CLUSTER_ROLE, LeaderGossip.TASK})
  void nodesShouldComeAndGoWhileNoMemberReachesAnother(String role) {
    enter(coordinator);
    Node a = join(role);
    Node b = join(role);
    Node lost = join(role);
    cut(a, Direction.bothDirection(), b, lost);
    cut(b, Direction.sendDirection(), lost);
    Node late = start("127.0.0.1", role);
    cut(late, Direction.bothDirection(), a, b, lost);
    enter(late);

    // Its removal takes as long as that of the others would.
    cut(lost, Direction.bothDirection(), coordinator);
    awaitMembers(coordinator, a, b, late);

    b.close();
    awaitMembers(coordinator, a, late);
    awaitMembers(a, late, coordinator);
  }

  @Test
  void aNodeShouldFreeItsPortEvenIfItsFarewellHangs() {
    enter(coordinator);
    config = config("90s");
    Node node = join(WorkerRole.CLUSTER_ROLE);
    HostPort port = HostPort.parse(node.address()).orElseThrow();
    cut(node, Direction.bothDirection(), coordinator);
    nodes.remove(node);

    NodeActorSystem.abandon(node.system());

    await().atMost(Duration.ofSeconds(60)).until(() -> PortProbe.isFree(port));
  }

  @Test
  @Tag("nightly")
  void theOlderStandbyShouldTakeOverWithAllThatReachIt() {
    enter(coordinator);
    Node older = join(FailoverNotice.SERVER);
    Node younger = join(FailoverNotice.SERVER);
    Node a = join(WorkerRole.CLUSTER_ROLE);
    Node b = join(WorkerRole.CLUSTER_ROLE);
    cut(younger, Direction.bothDirection(), older, a);
    cut(a, Direction.bothDirection(), b);

    // A successor's server starts, and writes to the folder, once the former one is removed.
    silenceInFolder =
        () ->
            NodeActorSystem.members(older.system())
                    .anyMatch(m -> m.address().equals(coordinator.system().address()))
                ? Duration.ofHours(1)
                : Duration.ZERO;
    cut(coordinator, Direction.bothDirection(), older, younger, a, b);

    awaitMembers(older, a, b);
  }

  @Test
  @Tag("nightly")
  void aMemberOfALargeClusterShouldNoticeThatItHasLostTheCoordinator() {
    enter(coordinator);
    Node[] others =
        Stream.generate(() -> join(WorkerRole.CLUSTER_ROLE)).limit(11).toArray(Node[]::new);
    Node lost = join(WorkerRole.CLUSTER_ROLE);

    cut(lost, Direction.bothDirection(), others);
    cut(lost, Direction.bothDirection(), coordinator);

    await().atMost(Duration.ofSeconds(60)).until(() -> lost.result().isCompletedExceptionally());
    awaitMembers(Stream.concat(Stream.of(coordinator), Stream.of(others)).toArray(Node[]::new));
  }
}
