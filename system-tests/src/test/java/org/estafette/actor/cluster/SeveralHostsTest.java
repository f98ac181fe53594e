package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.estafette.actor.control.Origin;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.server.RunResult;
import org.estafette.algorithm.server.ServerState;
import org.estafette.training.checkpoint.CheckpointStore;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.record.Metric;
import org.estafette.training.run.CountingModel;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.estafette.training.run.TinyRuns;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Loopback addresses as machines: each has its own, and its node binds to no other. */
@Timeout(240)
@Tag("system")
final class SeveralHostsTest {
  private static final Duration LONG = Duration.ofSeconds(90);
  @TempDir Path dir;
  private Path text = Path.of("");
  private final Queue<Metric> metrics = new ConcurrentLinkedQueue<>();
  private final List<RejoinLoop> nodes = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();
  private long run = System.nanoTime();

  @BeforeEach
  void writeText() throws Exception {
    text = TinyRuns.text(dir);
  }

  @AfterEach
  void endNodes() throws Exception {
    nodes.forEach(RejoinLoop::close);
    for (Thread t : threads) {
      t.join(Duration.ofSeconds(40));
      assertThat(t.isAlive()).as(t.getName()).isFalse();
    }
  }

  private static int freePort(String host) throws Exception {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName(host))) {
      return socket.getLocalPort();
    }
  }

  private RunParts parts(String host, int port, String... more) throws Exception {
    List<String> all =
        new ArrayList<>(
            List.of(
                "tokens",
                "100000000",
                "cluster.host",
                host,
                "cluster.port",
                Integer.toString(port),
                "workers.count",
                "2",
                "evaluation.sample",
                "0",
                "akka.cluster.gossip-interval",
                "200ms",
                "akka.cluster.leader-actions-interval",
                "200ms"));
    all.addAll(List.of(more));
    return TinyRuns.parts(text, all.toArray(String[]::new));
  }

  private Coordinator.Plan plan(RunParts parts, @Nullable ServerState resume, int more)
      throws Exception {
    return plan(run, parts, resume, more);
  }

  private Coordinator.Plan plan(long number, RunParts parts, @Nullable ServerState resume, int more)
      throws Exception {
    StateCheckpoints checkpoints = parts.checkpoints(dir.resolve("checkpoints"), 3, "tiny");
    if (resume != null) {
      checkpoints.latest();
    }
    return new Coordinator.Plan(
        number,
        parts,
        new RunMonitor(parts.config().tokens(), metrics::add),
        checkpoints,
        resume,
        0,
        more,
        Origin.none(parts.config().name()));
  }

  private RejoinLoop node(String join, String host, String key) {
    // A node that starts before the coordinator retries quickly.
    Map<String, String> own =
        Map.of(
            "akka.loglevel",
            "WARNING",
            "akka.cluster.seed-node-timeout",
            "1s",
            "akka.cluster.gossip-interval",
            "200ms",
            "akka.cluster.leader-actions-interval",
            "200ms");
    RejoinLoop node =
        new RejoinLoop(
            new WorkerRole.Plan(join, host, 0, key, 1, 0, ConfigReader.set(own), notice -> {}));
    nodes.add(node);
    Thread thread =
        Thread.ofPlatform()
            .name("staying-" + key)
            .start(() -> {
              try {
                node.run();
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
            });
    threads.add(thread);
    return node;
  }

  private long accepted(String worker) {
    return metrics.stream()
        .filter(m ->
            m instanceof Metric.PushRecord p
                && p.worker().equals(worker)
                && p.outcome() != Metric.PushStatus.REFUSED)
        .count();
  }

  private static List<String> hosts(Coordinator coordinator) {
    return TinyCluster.upMembers(coordinator).stream().map(m -> m.replaceFirst(":.*", "")).toList();
  }

  private void awaitPushes(String worker) {
    long before = accepted(worker);
    await().atMost(LONG).until(() -> accepted(worker) > before + 1);
  }

  @Test
  void shouldStartJoinTrainLeaveAndRejoinWithMembersAndWorkersAgreeing() throws Exception {
    int port = freePort("127.0.0.2");
    Path seeds = dir.resolve("seeds");
    // Nodes may start before the coordinator, and before the seed file exists.
    RejoinLoop second = node("file:" + seeds, "127.0.0.4", "two");
    try (RunParts parts = parts("127.0.0.2", port);
        Coordinator coordinator = Coordinator.start(plan(parts, null, 2))) {
      Files.writeString(seeds, coordinator.address() + "\n");
      awaitPushes("worker-0");
      node(coordinator.address(), "auto", "one");
      awaitPushes("worker-1");
      await()
          .atMost(LONG)
          .untilAsserted(() ->
              assertThat(hosts(coordinator))
                  .as("127.0.0.1 is what a node on loopback chooses itself")
                  .containsExactly("127.0.0.1", "127.0.0.2", "127.0.0.4"));
      await().atMost(LONG).until(() -> coordinator.now().workers() == 2);

      second.leave();
      await().atMost(LONG).until(() -> coordinator.now().workers() == 1);
      await()
          .atMost(LONG)
          .untilAsserted(
              () -> assertThat(hosts(coordinator)).containsExactly("127.0.0.1", "127.0.0.2"));
      long left = accepted("worker-0");
      awaitPushes("worker-1");
      assertThat(accepted("worker-0")).as("pushes of a worker that has left").isEqualTo(left);

      node(coordinator.address(), "127.0.0.5", "two");
      awaitPushes("worker-0");
      assertThat(coordinator.now().workers()).isEqualTo(2);
      await()
          .atMost(LONG)
          .untilAsserted(() ->
              assertThat(hosts(coordinator))
                  .containsExactly("127.0.0.1", "127.0.0.2", "127.0.0.5"));
      coordinator.stop(new RunEnd.Other("enough"));
      assertThat(coordinator.result().get(90, TimeUnit.SECONDS).reason()).isEqualTo("enough");
    }
  }

  @Test
  @Tag("nightly")
  void shouldRestartTheCoordinatorAtItsAddressWithoutLosingAnAcceptedUpdate() throws Exception {
    int port = freePort("127.0.0.2");
    node("127.0.0.2:" + port, "127.0.0.3", "one");
    node("127.0.0.2:" + port, "127.0.0.4", "two");
    ServerState saved;
    long steps = 0;
    try (RunParts parts = parts("127.0.0.2", port);
        Coordinator coordinator = Coordinator.start(plan(parts, null, 2))) {
      awaitPushes("worker-0");
      awaitPushes("worker-1");
      coordinator.stop(RunEnd.INTERRUPTED);
      RunResult ended = coordinator.result().get(90, TimeUnit.SECONDS);
      assertThat(ended.checkpoint()).isNotNull();
      saved =
          parts
              .checkpoints(dir.resolve("checkpoints"), 3, "tiny")
              .read(CheckpointStore.open(ended.checkpoint()));
      for (Metric m : metrics) {
        if (m instanceof Metric.PushRecord p && p.outcome() != Metric.PushStatus.REFUSED) {
          steps += p.steps();
        }
      }
    }
    assertThat(saved.localSteps()).as("steps of all accepted pushes are saved").isEqualTo(steps);
    run++;
    metrics.clear();
    try (RunParts parts = parts("127.0.0.2", port);
        Coordinator coordinator = Coordinator.start(plan(parts, saved, 2))) {
      awaitPushes("worker-0");
      awaitPushes("worker-1");
      coordinator.stop(new RunEnd.Other("enough"));
      RunResult ended = coordinator.result().get(90, TimeUnit.SECONDS);
      ServerState again =
          parts
              .checkpoints(dir.resolve("checkpoints"), 3, "tiny")
              .read(CheckpointStore.open(java.util.Objects.requireNonNull(ended.checkpoint())));
      long more = 0;
      long applied = 0;
      for (Metric m : metrics) {
        if (m instanceof Metric.PushRecord p && p.outcome() != Metric.PushStatus.REFUSED) {
          more += p.steps();
          applied++;
        }
      }
      assertThat(again.localSteps()).isEqualTo(steps + more);
      assertThat(again.version()).isEqualTo(saved.version() + applied);
      assertThat(again.generation()).isEqualTo(saved.generation() + 1);
    }
  }

  @Test
  @Tag("nightly")
  void shouldNotBeginASecondRunWithTheSeedsOfOneThatRuns() throws Exception {
    int first = freePort("127.0.0.2");
    int second = freePort("127.0.0.3");
    // How long the first seed waits for the others before it begins a cluster.
    String[] seeds = {
      "cluster.join",
      "\"127.0.0.2:" + first + ",127.0.0.3:" + second + '"',
      "akka.cluster.seed-node-timeout",
      "1s",
    };
    try (RunParts one = parts("127.0.0.2", first, seeds);
        RunParts two = parts("127.0.0.3", second, seeds)) {
      // The second seed starts first: start order must not decide which forms the cluster.
      Coordinator twin = Coordinator.start(plan(run - 1, two, null, 1));
      // The refused node closes first, as its process would, so there is no singleton handover.
      try (Coordinator coordinator = Coordinator.start(plan(run, one, null, 1));
          twin) {
        assertThatThrownBy(() -> twin.result().get(90, TimeUnit.SECONDS))
            .hasCauseInstanceOf(JoinException.class)
            .hasMessageContaining("run \"run\" (" + Long.toHexString(run) + ")")
            .hasMessageContaining("estafette node --join 127.0.0.2:" + first);
        assertThat(twin.begun()).isNotDone();
        coordinator.begun().get(10, TimeUnit.SECONDS);
        assertThat(coordinator.result()).isNotDone();
      }
    }
  }

  @Test
  void shouldNotBeginAClusterWhoseFirstSeedIsAnotherNode() throws Exception {
    int nobody = freePort("127.0.0.3");
    try (RunParts parts =
            parts(
                "127.0.0.2",
                0,
                "cluster.join",
                "\"127.0.0.3:" + nobody + "\"",
                "cluster.timeout",
                "1s");
        Coordinator coordinator = Coordinator.start(plan(parts, null, 1))) {
      assertThatThrownBy(() -> coordinator.result().get(60, TimeUnit.SECONDS))
          .hasCauseInstanceOf(JoinException.class)
          .hasMessageContaining("no cluster found by cluster.join = 127.0.0.3:" + nobody)
          .hasMessageContaining("its own address is the first");
    }
  }

  @Test
  void shouldSubmitItsRoundWhenItIsAskedToLeave() throws Exception {
    int port = freePort("127.0.0.2");
    String counter = "leave-" + System.nanoTime();
    // Its third round blocks after five of its ten steps, until it was asked to leave.
    try (RunParts parts =
            parts(
                "127.0.0.2",
                port,
                "local-steps.count",
                "10",
                "local-steps.dynamic",
                "false",
                "model.kind",
                CountingModel.class.getName(),
                "model.options.counter",
                counter,
                "model.options.holds",
                "estafette-",
                "model.options.hold-from",
                "25");
        Coordinator coordinator = Coordinator.start(plan(parts, null, 1))) {
      Map<String, String> overrides = new HashMap<>(Map.of("akka.loglevel", "WARNING"));
      overrides.put("cluster.leave-within", "80s");
      try (Node node =
          WorkerRole.start(
              new WorkerRole.Plan(
                  coordinator.address(),
                  "127.0.0.3",
                  0,
                  "one",
                  1,
                  0,
                  ConfigReader.set(overrides),
                  n -> {}),
              false)) {
        await().atMost(LONG).until(() -> CountingModel.steps(counter) > 25);
        long before = accepted("worker-0");
        node.stop(new RunEnd.Other("enough"));
        CountingModel.release(counter);
        assertThat(before).isEqualTo(2);
        node.result().get(90, TimeUnit.SECONDS);
        await().atMost(LONG).until(() -> coordinator.now().workers() == 0);
        assertThat(accepted("worker-0")).as("with the round that was under way").isGreaterThan(2);
      }
    }
  }
}
