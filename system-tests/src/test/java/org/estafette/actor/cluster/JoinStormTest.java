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
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.estafette.actor.control.Origin;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.server.RunResult;
import org.estafette.algorithm.server.ServerState;
import org.estafette.notice.Notices;
import org.estafette.training.checkpoint.CheckpointStore;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.record.Metric;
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

/**
 * Sixteen nodes of this JVM that join at once, and two coordinators that compete to form a cluster.
 */
@Tag("nightly")
@Timeout(600)
final class JoinStormTest {
  private static final int NODES = 16;
  private static final Duration LONG = Duration.ofSeconds(240);

  /**
   * All nodes share this machine's cores, so a long silence does not mean a crash. With the usual
   * intervals, gossip and requests to join would overload the machine.
   */
  private static final Map<String, String> PATIENT =
      Map.of(
          "akka.cluster.failure-detector.acceptable-heartbeat-pause", "60s",
          "akka.cluster.failure-detector.heartbeat-interval", "3s",
          "akka.cluster.retry-unsuccessful-join-after", "10s",
          "akka.cluster.gossip-interval", "1s",
          "akka.cluster.typed.receptionist.distributed-data.gossip-interval", "2s");

  @TempDir Path dir;
  private final Queue<Metric> metrics = new ConcurrentLinkedQueue<>();
  private final Queue<String> notices = new ConcurrentLinkedQueue<>();
  private final List<RejoinLoop> nodes = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();
  private final CountDownLatch go = new CountDownLatch(1);
  private long run = System.nanoTime();

  /**
   * A slowed worker waits a multiple of its step's time, and the first step of a JVM takes seconds.
   */
  @BeforeEach
  void warmUp() throws Exception {
    try (RunParts parts = TinyRuns.parts(TinyRuns.text(dir))) {
      new TinyCluster(parts, Files.createDirectory(dir.resolve("warm-up")), 2);
    }
  }

  @AfterEach
  void endNodes() throws Exception {
    go.countDown();
    nodes.forEach(RejoinLoop::leave);
    for (Thread t : threads) {
      t.join(Duration.ofSeconds(60));
      assertThat(t.isAlive()).as(t.getName()).isFalse();
    }
  }

  private static int freePort() throws Exception {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      return socket.getLocalPort();
    }
  }

  private void node(String seeds, String key) {
    Map<String, String> own = new HashMap<>(PATIENT);
    own.put("akka.loglevel", "WARNING");
    own.put("management.enabled", "false");
    RejoinLoop node =
        new RejoinLoop(
            new WorkerRole.Plan(
                seeds,
                "127.0.0.1",
                0,
                key,
                1,
                0,
                ConfigReader.set(own),
                Notices.asLines(notices::add)));
    nodes.add(node);
    threads.add(
        Thread.ofPlatform()
            .name("staying-" + key)
            .start(() -> {
              try {
                go.await();
                node.run();
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
            }));
  }

  private RunParts parts(int port, String seeds) throws Exception {
    Map<String, String> settings = new HashMap<>(PATIENT);
    settings.put("tokens", "100000000");
    settings.put("cluster.port", Integer.toString(port));
    settings.put("cluster.join", '"' + seeds + '"');
    settings.put("cluster.timeout", "200s");
    settings.put("local-steps.count", "1");
    settings.put("workers.speeds", Collections.nCopies(NODES, 0.05).toString());
    settings.put("workers.count", Integer.toString(NODES));
    return TinyRuns.parts(TinyRuns.text(dir), settings);
  }

  private Coordinator.Plan plan(long number, RunParts parts, @Nullable ServerState resume)
      throws Exception {
    StateCheckpoints checkpoints = checkpoints(number == run ? "checkpoints" : "twin", parts);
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
        NODES,
        Origin.none(parts.config().name()));
  }

  private StateCheckpoints checkpoints(String folder, RunParts parts) throws Exception {
    return parts.checkpoints(dir.resolve(folder), 3, "tiny");
  }

  private Set<String> pushed() {
    return metrics.stream()
        .filter(m -> m instanceof Metric.PushRecord p && p.outcome() != Metric.PushStatus.REFUSED)
        .map(m -> ((Metric.PushRecord) m).worker())
        .collect(Collectors.toSet());
  }

  @Test
  void shouldFormOneClusterEvenIfTheSeedRestartsWhileNodesJoin() throws Exception {
    int first = freePort();
    int second = freePort();
    String seeds = "127.0.0.1:" + first + ",127.0.0.1:" + second;
    for (int i = 0; i < NODES; i++) {
      node(seeds, "node-" + i);
    }
    ServerState saved;
    try (RunParts one = parts(first, seeds);
        RunParts two = parts(second, seeds)) {
      go.countDown();
      try (Coordinator twin = Coordinator.start(plan(run - 1, two, null));
          Coordinator coordinator = Coordinator.start(plan(run, one, null))) {
        coordinator.begun().get(200, TimeUnit.SECONDS);
        assertThatThrownBy(() -> twin.result().get(200, TimeUnit.SECONDS))
            .hasCauseInstanceOf(JoinException.class)
            .hasMessageContaining("is already running at 127.0.0.1:" + first);
        assertThat(twin.begun()).as("no second cluster was formed").isNotDone();
        // Some nodes have joined by now, others have not.
        await().atMost(LONG).until(() -> !pushed().isEmpty());
        coordinator.stop(new RunEnd.Other("restart"));
        saved =
            checkpoints("checkpoints", one)
                .read(
                    CheckpointStore.open(
                        coordinator.result().get(200, TimeUnit.SECONDS).checkpoint()));
      }
    }
    run++;
    metrics.clear();
    try (RunParts one = parts(first, seeds);
        Coordinator coordinator = Coordinator.start(plan(run, one, saved))) {
      // Each of them has one node at a time: when all are members here, there is no other cluster.
      await()
          .atMost(LONG)
          .untilAsserted(() ->
              assertThat(TinyCluster.upMembers(coordinator))
                  .as("after %s", notices)
                  .hasSize(NODES + 1));
      await().atMost(LONG).until(() -> coordinator.now().workers() == NODES);
      await().atMost(LONG).until(() -> pushed().size() == NODES);
      assertThat(TinyCluster.upMembers(coordinator)).hasSize(NODES + 1);
      coordinator.stop(new RunEnd.Other("enough"));
      RunResult ended = coordinator.result().get(200, TimeUnit.SECONDS);
      ServerState end =
          checkpoints("checkpoints", one).read(CheckpointStore.open(ended.checkpoint()));
      assertThat(end.generation()).isEqualTo(saved.generation() + 1);
      assertThat(end.version()).isGreaterThan(saved.version());
    }
  }
}
