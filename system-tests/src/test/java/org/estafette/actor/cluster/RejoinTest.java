package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import akka.actor.Address;
import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.remote.RemoteActorRefProvider;
import akka.remote.testkit.Blackhole;
import akka.remote.testkit.Direction;
import akka.remote.testkit.SetThrottle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.estafette.actor.control.Origin;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.notice.Notices;
import org.estafette.training.checkpoint.ServerGenerations;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.estafette.training.run.TestKeys;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that lose their run and come back, all in this JVM. */
@Timeout(180)
@Tag("system")
final class RejoinTest {
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final String MIN_MEMBERS = "akka.cluster.min-nr-of-members";

  /** Above the nodes' addresses, so that a majority would not be on its side in a tie. */
  private static final String HOST = "127.0.0.9";

  @TempDir Path dir;
  private Path text = Path.of("");
  private final List<Joiner> nodes = new ArrayList<>();

  private record Joiner(RejoinLoop loop, FutureTask<Boolean> ended, Queue<String> notices) {
    long said(String start) {
      return notices.stream().filter(line -> line.strip().startsWith(start)).count();
    }
  }

  @BeforeEach
  void writeText() throws Exception {
    text = TinyRuns.text(dir);
  }

  @AfterEach
  void endNodes() {
    nodes.forEach(node -> node.loop().leave());
    await().atMost(LONG).until(() -> nodes.stream().allMatch(node -> node.ended().isDone()));
  }

  private RunParts parts(String... more) throws Exception {
    List<String> all = new ArrayList<>(List.of("tokens", "100000000", "workers.count", "2"));
    all.addAll(List.of("cluster.host", HOST, "cluster.failure-detection", "quick"));
    all.addAll(List.of("management.enabled", "false", "evaluation.sample", "0"));
    all.addAll(List.of("akka.remote.artery.advanced.test-mode", "on"));
    all.addAll(List.of(more));
    return TinyRuns.parts(text, all.toArray(String[]::new));
  }

  private StateCheckpoints checkpoints(RunParts parts, String run) throws IOException {
    return parts.checkpoints(dir.resolve(run), 3, "tiny");
  }

  /** Starts a run, or resumes it. */
  private Coordinator start(RunParts parts, String run) throws IOException {
    StateCheckpoints checkpoints = checkpoints(parts, run);
    StoredCheckpoint saved = checkpoints.latest().checkpoint();
    return Coordinator.start(
        new Coordinator.Plan(
            System.nanoTime(),
            parts,
            new RunMonitor(parts.config().tokens(), metric -> {}),
            checkpoints,
            saved == null ? null : checkpoints.read(saved),
            0,
            2,
            Origin.none(parts.config().name())));
  }

  private Joiner join(Coordinator coordinator, String key, String rejoinWithin) {
    return join(coordinator.address(), key, Map.of("cluster.rejoin-within", rejoinWithin));
  }

  private Joiner join(String address, String key, Map<String, String> settings) {
    Map<String, String> own = new HashMap<>(settings);
    own.put("cluster.failure-detection", "quick");
    own.put("management.enabled", "false");
    Queue<String> notices = new ConcurrentLinkedQueue<>();
    RejoinLoop loop =
        RejoinLoop.forOneRun(
            new WorkerRole.Plan(
                address,
                "127.0.0.1",
                0,
                key,
                1,
                0,
                ConfigReader.set(own),
                Notices.asLines(notices::add)));
    FutureTask<Boolean> ended =
        new FutureTask<>(() -> {
          loop.run();
          return true;
        });
    Thread.ofPlatform().start(ended);
    nodes.add(new Joiner(loop, ended, notices));
    return nodes.getLast();
  }

  private static void awaitTraining(Coordinator coordinator, int workers) {
    await().atMost(LONG).until(() -> coordinator.now().workers() == workers);
    long version = coordinator.now().version();
    await().atMost(LONG).until(() -> coordinator.now().version() > version + 2);
  }

  /** Drops all messages between the coordinator and the present members. */
  private static void cutOff(Coordinator coordinator) {
    List<Address> others =
        NodeActorSystem.members(coordinator.system())
            .map(member -> member.address())
            .filter(address -> !address.equals(coordinator.system().address()))
            .toList();
    ExtendedActorSystem system = (ExtendedActorSystem) coordinator.system().classicSystem();
    for (Address other : others) {
      ((RemoteActorRefProvider) system.provider())
          .transport()
          .managementCommand(
              new SetThrottle(other, Direction.bothDirection(), Blackhole.getInstance()));
    }
  }

  @Test
  @Tag("nightly")
  void theCoordinatorShouldSurviveAgainstTheMajorityWhichThenRejoins() throws Exception {
    try (RunParts parts = parts();
        Coordinator coordinator = start(parts, "run")) {
      join(coordinator, "one", "1h");
      join(coordinator, "two", "1h");
      awaitTraining(coordinator, 2);
      await().atMost(LONG).until(() -> TinyCluster.upMembers(coordinator).size() == 3);
      List<String> before = TinyCluster.upMembers(coordinator);

      cutOff(coordinator);
      await()
          .atMost(LONG)
          .untilAsserted(() ->
              assertThat(TinyCluster.upMembers(coordinator))
                  .hasSize(3)
                  .filteredOn(before::contains)
                  .containsExactly(coordinator.address()));
      awaitTraining(coordinator, 2);

      coordinator.stop(RunEnd.INTERRUPTED);
      for (Joiner node : nodes) {
        assertThat(node.ended().get(60, TimeUnit.SECONDS)).as("it ends with its run").isTrue();
        assertThat(node.said("lost")).isPositive();
        assertThat(node.said("memory")).as("times that it has loaded the model").isOne();
      }
    }
  }

  @Test
  void aNodeShouldFollowItsRunThroughAResumeButJoinNoOther() throws Exception {
    String address;
    Joiner node;
    try (RunParts parts = parts();
        Coordinator first = start(parts, "run")) {
      address = first.address();
      node = join(first, "one", "1h");
      awaitTraining(first, 1);
    }
    try (RunParts parts = parts();
        Coordinator resumed = start(parts, "run")) {
      assertThat(resumed.address()).isEqualTo(address);
      assertThat(checkpoints(parts, "run").latest().checkpoint())
          .as("saved as it ended")
          .isNotNull();
      awaitTraining(resumed, 1);
      assertThat(node.said("memory")).as("times that it has loaded the model").isOne();
    }
    Files.writeString(text, "another line\n", StandardOpenOption.APPEND);
    try (RunParts parts = parts();
        Coordinator resumed = start(parts, "run")) {
      awaitTraining(resumed, 1);
      assertThat(node.said("memory")).as("it reads data that has changed").isEqualTo(2);
    }
    try (RunParts parts = parts("cluster.port", address.replaceFirst(".*:", ""));
        Coordinator other = start(parts, "other")) {
      assertThatThrownBy(() -> node.ended().get(60, TimeUnit.SECONDS))
          .hasCauseInstanceOf(JoinException.class)
          .hasMessageContaining("--stay to join every run");
      assertThat(other.now().version()).isZero();
    }
  }

  @Test
  @Tag("nightly")
  void aNodeShouldGiveUpAfterItsTime() throws Exception {
    Joiner patient;
    Joiner impatient;
    try (RunParts parts = parts();
        Coordinator coordinator = start(parts, "run")) {
      patient = join(coordinator, "one", "2s");
      impatient = join(coordinator, "two", "0s");
      awaitTraining(coordinator, 2);
    }
    assertThatThrownBy(() -> impatient.ended().get(60, TimeUnit.SECONDS))
        .hasCauseInstanceOf(JoinException.class);
    assertThat(impatient.said("lost")).isZero();
    assertThatThrownBy(() -> patient.ended().get(60, TimeUnit.SECONDS))
        .hasCauseInstanceOf(JoinException.class)
        .hasMessageContaining("could not rejoin within 2 s (cluster.rejoin-within)");
  }

  /** The cluster takes nobody in, like one whose members have left while the node was joining. */
  @Test
  @Tag("nightly")
  void aNodeThatIsStillJoiningShouldLeaveOnlyAClusterWithoutAServer() throws Exception {
    try (RunParts parts = parts(MIN_MEMBERS, "9")) {
      ActorSystem<Void> starting = cluster(parts, FailoverNotice.SERVER);
      ActorSystem<Void> orphaned = cluster(parts, WorkerRole.CLUSTER_ROLE);
      try {
        Map<String, String> own =
            Map.of(
                MIN_MEMBERS,
                "9",
                "cluster.timeout",
                "40s",
                "security.keys",
                TestKeys.folder().toString());
        Joiner waiting = join(NodeActorSystem.address(starting), "one", own);
        Joiner leaving = join(NodeActorSystem.address(orphaned), "two", own);
        assertThatThrownBy(() -> leaving.ended().get(90, TimeUnit.SECONDS))
            .hasMessageContaining("none of its nodes can start one");
        assertThatThrownBy(() -> waiting.ended().get(90, TimeUnit.SECONDS))
            .hasMessageContaining("within 40 s: the cluster has answered");
      } finally {
        List.of(starting, orphaned).forEach(NodeActorSystem::abandon);
        List.of(starting, orphaned).forEach(NodeActorSystem::end);
      }
    }
  }

  private static ActorSystem<Void> cluster(RunParts parts, String role) {
    ActorSystem<Void> system =
        NodeActorSystem.start(Behaviors.empty(), parts.config(), HOST, 0, List.of(role));
    NodeActorSystem.formCluster(system);
    return system;
  }

  @Test
  @Tag("nightly")
  void aStandbyThatIsCutOffShouldNotTakeOverWhileTheServerLives() throws Exception {
    StandbyRole.Successor never =
        new StandbyRole.Successor() {
          @Override
          public StandbyRole.TakeoverState succeed(long generation) throws IOException {
            throw new IOException("it has taken over");
          }

          @Override
          public boolean over() {
            return false;
          }
        };
    try (RunParts parts = parts();
        RunParts second = parts("cluster.host", "127.0.0.1");
        Coordinator coordinator = start(parts, "run");
        Node standby =
            StandbyRole.start(
                new StandbyRole.Plan(
                    System.nanoTime(),
                    second,
                    checkpoints(second, "run"),
                    coordinator.address(),
                    0,
                    null,
                    List.of(),
                    never))) {
      await().atMost(LONG).until(standby::isMember);
      cutOff(coordinator);
      assertThatThrownBy(() -> standby.result().get(60, TimeUnit.SECONDS))
          .hasMessageContaining("this node is no longer in the cluster");
      assertThat(ServerGenerations.newestIn(dir.resolve("run"))).isOne();
      assertThat(coordinator.result()).isNotDone();
    }
  }
}
