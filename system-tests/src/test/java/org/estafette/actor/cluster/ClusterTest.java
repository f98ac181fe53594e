package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.estafette.actor.control.Origin;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.discovery.PortInUseException;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.server.RunResult;
import org.estafette.algorithm.server.ServerState;
import org.estafette.memory.FlatVector;
import org.estafette.notice.Notices;
import org.estafette.training.checkpoint.CheckpointException;
import org.estafette.training.checkpoint.CheckpointStore;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.record.Metric;
import org.estafette.training.run.FailingModel;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.SlowModel;
import org.estafette.training.run.StateCheckpoints;
import org.estafette.training.run.TestKeys;
import org.estafette.training.run.TinyRuns;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Whole clusters in this JVM. */
@Timeout(60)
@Tag("system")
final class ClusterTest {
  @TempDir Path dir;
  private Path text = Path.of("");
  private final Queue<Metric> metrics = new ConcurrentLinkedQueue<>();
  private long run = System.nanoTime();

  @BeforeEach
  void writeText() throws Exception {
    text = TinyRuns.text(dir);
  }

  @AfterEach
  void shouldLeaveNothingBehind() throws Exception {
    await()
        .atMost(Duration.ofSeconds(20))
        .untilAsserted(() ->
            assertThat(Thread.getAllStackTraces().keySet())
                .extracting(Thread::getName)
                .noneMatch(name -> name.startsWith("estafette-") && !name.contains("restarts")));
    try (Stream<Path> shm = Files.list(Path.of("/dev/shm"))) {
      assertThat(shm).noneMatch(p -> p.getFileName().toString().contains(Long.toHexString(run)));
    }
  }

  private Coordinator.Plan plan(RunParts parts, @Nullable ServerState resume, int local, int more)
      throws Exception {
    StateCheckpoints checkpoints = checkpoints(parts);
    if (resume != null) {
      checkpoints.latest(); // As the resume command does.
    }
    return new Coordinator.Plan(
        run,
        parts,
        new RunMonitor(parts.config().tokens(), metrics::add),
        checkpoints,
        resume,
        local,
        more,
        Origin.none(parts.config().name()));
  }

  private StateCheckpoints checkpoints(RunParts parts) throws Exception {
    return parts.checkpoints(dir.resolve("checkpoints"), 3, "tiny");
  }

  private static RunResult end(Coordinator coordinator) throws Exception {
    return coordinator.result().get(45, TimeUnit.SECONDS);
  }

  private long accepted() {
    return metrics.stream()
        .filter(m -> m instanceof Metric.PushRecord p && p.outcome() != Metric.PushStatus.REFUSED)
        .count();
  }

  private static Path verified(RunResult ended) {
    assertThat(ended.failure()).isEmpty();
    assertThat(ended.checkpoint()).isNotNull();
    assertThat(CheckpointStore.verify(ended.checkpoint()).ok()).isTrue();
    return ended.checkpoint();
  }

  private void assertWholeRun(RunResult ended, RunMonitor.Snapshot s) {
    assertThat(ended.reason()).isEqualTo("finished");
    verified(ended);
    long steps = 0;
    double first = Double.NaN;
    for (Metric m : metrics) {
      if (m instanceof Metric.PushRecord p && p.outcome() != Metric.PushStatus.REFUSED) {
        steps += p.steps();
        first = Double.isNaN(first) ? p.loss() : first;
      }
    }
    assertThat(steps).as("steps in the statistics").isEqualTo(400).isEqualTo(s.localSteps());
    assertThat(s.tokens()).isEqualTo(12_800);
    assertThat(s.trainLoss()).isLessThan(first - 0.2);
    assertThat(s.validated().validationLoss()).isNotNull().isLessThan(first - 0.2);
    assertThat(s.restarts()).isZero();
  }

  @Test
  void shouldTrainToTheEndWithTwoWorkersAndReleaseAllLeases() throws Exception {
    try (RunParts parts = TinyRuns.parts(text)) {
      Coordinator coordinator = Coordinator.start(plan(parts, null, 2, 0));
      RunResult ended;
      try (coordinator) {
        ended = end(coordinator);
      }
      assertWholeRun(ended, coordinator.now());
      assertThat(coordinator.port().leased()).as("leased vectors").isZero();
      assertRestoresEveryVector(parts, verified(ended));
    }
  }

  @Test
  void shouldNotWaitForAWorkerWhoseMessageOutlivedIt() throws Exception {
    try (RunParts parts = TinyRuns.parts(text, "tokens", "100000000");
        Coordinator coordinator = Coordinator.start(plan(parts, null, 1, 1))) {
      // From a worker that is no longer registered.
      coordinator.tell(new ServerMessage.PullRequest(run, 1, 1, 1, 1, 0, 1, 0, null));
      await()
          .atMost(Duration.ofSeconds(20))
          .untilAsserted(() ->
              assertThat(metrics)
                  .as("its round is given up")
                  .anyMatch(m ->
                      m instanceof Metric.WorkerEvent e
                          && e.worker().equals("worker-1")
                          && e.kind() == Metric.Kind.LOST));
      coordinator.stop(new RunEnd.Other("test"));
      end(coordinator);
    }
  }

  @Test
  void shouldRefuseAKeyThatNoActorCanHave() {
    WorkerRole.Plan plan =
        new WorkerRole.Plan(
            "127.0.0.1:1", "127.0.0.1", 0, "bad/key", 1, 0, Settings.NONE, notice -> {});
    assertThatThrownBy(() -> WorkerRole.start(plan, false))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("key=bad/key");
  }

  @Test
  void shouldTrainInSynchronousRounds() throws Exception {
    try (RunParts parts = TinyRuns.parts(text, "strategy", "sync", "outer.rule", "nesterov")) {
      Coordinator coordinator = Coordinator.start(plan(parts, null, 2, 0));
      RunResult ended;
      try (coordinator) {
        ended = end(coordinator);
      }
      assertWholeRun(ended, coordinator.now());
      assertThat(coordinator.now().version()).as("rounds").isEqualTo(40);
      assertThat(coordinator.port().leased()).as("leased vectors").isZero();
    }
  }

  @Test
  void shouldTakePushesOfANodeThatJoinsLater() throws Exception {
    shouldTakePushesOfANodeAt("127.0.0.1");
  }

  @Test
  void shouldTakePushesOfANodeThatJoinsByIpv6() throws Exception {
    assumeTrue(
        NetworkInterface.getByInetAddress(InetAddress.getByName("::1")) != null, "no IPv6 here");
    shouldTakePushesOfANodeAt("::1");
  }

  private void shouldTakePushesOfANodeAt(String host) throws Exception {
    try (RunParts parts =
            TinyRuns.parts(text, "tokens", "100000000", "cluster.host", '"' + host + '"');
        Coordinator coordinator = Coordinator.start(plan(parts, null, 1, 1))) {
      await().atMost(Duration.ofSeconds(20)).until(() -> accepted() > 2);
      WorkerRole.Plan joining =
          new WorkerRole.Plan(
              coordinator.address(),
              "auto",
              0,
              "joined",
              1,
              1,
              ConfigReader.set(Map.of("akka.loglevel", "WARNING")),
              notice -> {});
      try (Node node = WorkerRole.start(joining, false)) {
        await()
            .atMost(Duration.ofSeconds(30))
            .until(() ->
                metrics.stream()
                    .anyMatch(m ->
                        m instanceof Metric.PushRecord p
                            && p.worker().equals("worker-1")
                            && p.outcome() != Metric.PushStatus.REFUSED));
        coordinator.stop(new RunEnd.Other("enough"));
        assertThat(end(coordinator).reason()).isEqualTo("enough");
        node.result().get(20, TimeUnit.SECONDS);
      }
    }
  }

  @Test
  void shouldContinueWithoutAWorkerWhoseTrainerThrows() throws Exception {
    try (RunParts parts =
        TinyRuns.parts(
            text,
            "model.kind",
            FailingModel.class.getName(),
            "model.options.name",
            "\"estafette-local-1\"")) {
      Coordinator coordinator = Coordinator.start(plan(parts, null, 2, 0));
      RunResult ended;
      try (coordinator) {
        ended = end(coordinator);
      }
      assertThat(ended.reason()).isEqualTo("finished");
      assertThat(coordinator.now().localSteps()).isEqualTo(400);
    }
  }

  @Test
  void shouldEndWithItsLastWorker() throws Exception {
    try (RunParts parts =
            TinyRuns.parts(
                text,
                "model.kind",
                FailingModel.class.getName(),
                "model.options.name",
                "\"estafette-local-\"");
        Coordinator coordinator = Coordinator.start(plan(parts, null, 2, 0))) {
      assertThat(end(coordinator).reason()).contains("all workers have ended");
    }
  }

  private RunParts slowParts(String method, String seconds) throws Exception {
    return TinyRuns.parts(
        text,
        "model.kind",
        SlowModel.class.getName(),
        "model.options.method",
        method,
        "model.options.seconds",
        seconds,
        "local-steps.count",
        "100");
  }

  private boolean said(String start) {
    return metrics.stream()
        .anyMatch(m -> m instanceof Metric.RunEvent e && e.text().startsWith(start));
  }

  @Test
  @Tag("nightly")
  void shouldShowSlowStepsBeforeTheFirstPushAndSayThatAnInterruptDropsThem() throws Exception {
    try (RunParts parts = slowParts("lossAndGradient", "1");
        Coordinator coordinator = Coordinator.start(plan(parts, null, 1, 0))) {
      await()
          .atMost(Duration.ofSeconds(40))
          .until(() -> coordinator.now().withUnpushed().localSteps() >= 2);
      await()
          .atMost(Duration.ofSeconds(40))
          .until(() -> coordinator.view().status().progress().etaSeconds() != null);
      RunMonitor.Snapshot shown = coordinator.now().withUnpushed();
      assertThat(shown.version()).isZero();
      assertThat(shown.tokens()).isEqualTo(32 * shown.localSteps());
      assertThat(shown.trainLoss()).isBetween(1.0, 7.0);
      assertThat(coordinator.view().status().progress().etaSeconds()).isPositive();
      coordinator.stop(RunEnd.INTERRUPTED);
      verified(end(coordinator));
      assertThat(said("interrupted: saving a checkpoint, without the ")).isTrue();
    }
  }

  @Test
  void shouldSaveTheFinalModelWhenInterruptedInAnEndlessValidation() throws Exception {
    try (RunParts parts = slowParts("score", "1e6");
        Coordinator coordinator = Coordinator.start(plan(parts, null, 1, 0))) {
      await().atMost(Duration.ofSeconds(40)).until(() -> said("finished"));
      assertThat(coordinator.result()).isNotDone();
      coordinator.stop(RunEnd.INTERRUPTED);
      RunResult ended = end(coordinator);
      assertThat(ended.finished()).isTrue();
      verified(ended);
      assertThat(said("interrupted: saving the final model")).isTrue();
    }
  }

  @Test
  void shouldCheckpointWhenStoppedAndContinueFromThere() throws Exception {
    Path checkpoint;
    try (RunParts parts = TinyRuns.parts(text, "tokens", "100000000");
        Coordinator coordinator = Coordinator.start(plan(parts, null, 2, 0))) {
      await().atMost(Duration.ofSeconds(20)).until(() -> accepted() > 10);
      coordinator.stop(RunEnd.INTERRUPTED);
      RunResult ended = end(coordinator);
      assertThat(ended.reason()).isEqualTo("interrupted");
      assertThat(ended.finished()).isFalse();
      checkpoint = verified(ended);
    }
    run++;
    metrics.clear();
    try (RunParts parts = TinyRuns.parts(text, "tokens", "100000000")) {
      StateCheckpoints store = checkpoints(parts);
      ServerState saved = store.read(CheckpointStore.open(checkpoint));
      assertThat(saved.generation()).isEqualTo(1);
      assertThat(saved.vectors().keySet()).contains(ServerState.PARAMETERS, "momentum", "buffer");
      try (Coordinator coordinator = Coordinator.start(plan(parts, saved, 0, 1))) {
        // Nobody trains: what would be written again is what was read.
        await()
            .atMost(Duration.ofSeconds(10))
            .until(() -> coordinator.now().version() == saved.version());
        assertThat(coordinator.now().tokens()).isEqualTo(saved.tokens());
        coordinator.stop(RunEnd.INTERRUPTED);
        assertThat(verified(end(coordinator))).isEqualTo(checkpoint.toAbsolutePath());
      }
      run++;
      ServerState again;
      ServerState unused = store.read(CheckpointStore.open(checkpoint));
      try (Coordinator coordinator = Coordinator.start(plan(parts, unused, 2, 0))) {
        await().atMost(Duration.ofSeconds(20)).until(() -> accepted() > 2);
        coordinator.stop(RunEnd.INTERRUPTED);
        again = store.read(CheckpointStore.open(verified(end(coordinator))));
        assertThat(coordinator.now().restarts()).as("a resumed run has restarted nobody").isZero();
      }
      // The second server had generation 2, though it saved nothing new.
      assertThat(again.generation()).isEqualTo(3);
      assertThat(again.version()).isGreaterThan(saved.version());
      assertThat(again.localSteps()).isGreaterThan(saved.localSteps());
    }
  }

  private void assertRestoresEveryVector(RunParts parts, Path checkpoint) throws Exception {
    ServerState saved = checkpoints(parts).read(CheckpointStore.open(checkpoint));
    try (var server = parts.servers().newServer(run, parts.model().initialParameters())) {
      server.restore(saved);
      saved
          .vectors()
          .forEach((name, v) ->
              assertThat(same(v, server.state().vectors().get(name))).as(name).isTrue());
      assertThat(server.counter()).isEqualTo(saved.counter());
    }
    assertThat(saved.finished()).isTrue();
  }

  private static boolean same(FlatVector a, @Nullable FlatVector b) {
    for (long i = 0; i < a.length(); i++) {
      if (b == null || a.get(i) != b.get(i)) {
        return false;
      }
    }
    return true;
  }

  @Test
  void shouldContinueWithAFinishedRunThatIsGivenMore() throws Exception {
    ServerState saved;
    try (RunParts parts = TinyRuns.parts(text, "tokens", "1280");
        Coordinator coordinator = Coordinator.start(plan(parts, null, 2, 0))) {
      saved = checkpoints(parts).read(CheckpointStore.open(verified(end(coordinator))));
    }
    run++;
    try (RunParts parts = TinyRuns.parts(text, "tokens", "2560");
        Coordinator coordinator = Coordinator.start(plan(parts, saved, 2, 0))) {
      assertThat(end(coordinator).reason()).isEqualTo("finished");
      assertThat(coordinator.now().tokens()).isEqualTo(2560);
    }
  }

  @Test
  void shouldReportThatASavedStateDoesNotFitInsteadOfWaiting() throws Exception {
    ServerState saved;
    try (RunParts parts = TinyRuns.parts(text, "outer.rule", "sgd");
        var server = parts.servers().newServer(run, parts.model().initialParameters())) {
      saved = server.state();
    }
    try (RunParts parts = TinyRuns.parts(text);
        Coordinator coordinator = Coordinator.start(plan(parts, saved, 1, 0))) {
      assertThatThrownBy(() -> end(coordinator))
          .isInstanceOf(ExecutionException.class)
          .hasCauseInstanceOf(CheckpointException.class)
          .hasMessageContaining("outer optimizer");
    }
  }

  @Test
  void shouldReportThatThePortIsInUse() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
        RunParts parts =
            TinyRuns.parts(text, "cluster.port", Integer.toString(taken.getLocalPort()))) {
      assertThatThrownBy(() -> Coordinator.start(plan(parts, null, 1, 0)))
          .isInstanceOf(PortInUseException.class)
          .hasMessageContaining("port " + taken.getLocalPort() + " on 127.0.0.1 is in use");
    }
  }

  @Test
  void shouldRefuseAMailboxPolicyOfTheWrongType() throws Exception {
    try (RunParts parts =
        TinyRuns.parts(text, "mailbox", "mine", "mailboxes.mine.policy", "java.lang.String")) {
      assertThatThrownBy(() -> Coordinator.start(plan(parts, null, 1, 0)))
          .isInstanceOf(ConfigException.class)
          .hasMessageContaining("estafette.mailboxes.mine.policy")
          .hasMessageContaining("java.lang.String does not implement");
    }
  }

  @Test
  @Tag("nightly") // It waits for the first diagnosis.
  void shouldGiveNoAdviceToANodeWhoseCoordinatorIsOnlySlow() throws Exception {
    Map<String, String> quiet =
        Map.of(
            "akka.loglevel",
            "OFF",
            "management.enabled",
            "false",
            "security.keys",
            TestKeys.folder().toString());
    // It listens, but lets nobody join yet.
    ActorSystem<Void> slow =
        NodeActorSystem.start(
            Behaviors.empty(), ConfigReader.read(null, quiet), "127.0.0.1", 0, List.of("worker"));
    String address = NodeActorSystem.address(slow);
    Queue<String> notices = new ConcurrentLinkedQueue<>();
    try (Node _ =
        WorkerRole.start(
            new WorkerRole.Plan(
                address,
                "127.0.0.1",
                0,
                "early",
                1,
                0,
                ConfigReader.set(quiet),
                Notices.asLines(notices::add)),
            false)) {
      await().atMost(Duration.ofSeconds(60)).until(() -> !notices.isEmpty());
      assertThat(notices.peek())
          .isEqualTo("waiting   " + address + " listens, but has not answered yet");
    } finally {
      NodeActorSystem.end(slow);
    }
  }

  @Test
  void shouldGiveUpJoiningIfNothingListens() throws Exception {
    int nobody;
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      nobody = socket.getLocalPort();
    }
    WorkerRole.Plan plan =
        new WorkerRole.Plan(
            "127.0.0.1:" + nobody,
            "127.0.0.1",
            0,
            "lost",
            1,
            0,
            ConfigReader.set(
                Map.of("security.open", "true", "cluster.timeout", "2s", "akka.loglevel", "OFF")),
            notice -> {});
    try (Node node = WorkerRole.start(plan, false)) {
      assertThatThrownBy(() -> node.result().get(30, TimeUnit.SECONDS))
          .hasCauseInstanceOf(JoinException.class)
          .hasMessageContaining("no server found via 127.0.0.1:" + nobody)
          .hasMessageContaining("refuses the connection")
          .hasMessageContaining("--port " + nobody);
    }
    assertThatThrownBy(() ->
            WorkerRole.start(
                new WorkerRole.Plan("here", "127.0.0.1", 0, "x", 1, 0, Settings.NONE, n -> {}),
                false))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("--join here");
  }
}
