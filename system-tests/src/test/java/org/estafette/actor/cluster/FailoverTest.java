package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.agrona.IoUtil;
import org.estafette.actor.control.Origin;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.server.ResumePosition;
import org.estafette.actor.server.RunResult;
import org.estafette.actor.stage.StageStatus;
import org.estafette.channel.ChannelConfig;
import org.estafette.channel.ChannelException;
import org.estafette.channel.SharedDriver;
import org.estafette.notice.Notices;
import org.estafette.training.checkpoint.CheckpointStore;
import org.estafette.training.checkpoint.ServerGenerations;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.record.Metric;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.estafette.training.run.TinyRuns;
import org.estafette.training.transport.ChannelSettings;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Server failover with several nodes in this JVM. */
@Timeout(120)
@Tag("system")
final class FailoverTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(40);

  @TempDir Path dir;
  private final Queue<Metric> metrics = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean over = new AtomicBoolean();

  private Path checkpoints() {
    return dir.resolve("checkpoints");
  }

  private RunParts parts(String... more) throws Exception {
    return TinyRuns.parts(TinyRuns.text(dir), more);
  }

  private Coordinator.Plan plan(RunParts parts, StateCheckpoints checkpoints) {
    return new Coordinator.Plan(
        System.nanoTime(),
        parts,
        new RunMonitor(parts.config().tokens(), metrics::add),
        checkpoints,
        null,
        1,
        0,
        Origin.none(parts.config().name()));
  }

  private long events(Metric.RunKind kind) {
    return metrics.stream().filter(m -> m instanceof Metric.RunEvent e && e.kind() == kind).count();
  }

  private boolean logged(String text) {
    return metrics.stream()
        .anyMatch(m -> m instanceof Metric.RunEvent e && e.text().contains(text));
  }

  @Test
  void shouldStopAServerAsSoonAsAnotherHasTakenOver() throws Exception {
    try (RunParts parts = parts("tokens", "100000000")) {
      StateCheckpoints own = parts.checkpoints(checkpoints(), 3, "tiny");
      try (Coordinator former = Coordinator.start(plan(parts, own))) {
        await().atMost(TIMEOUT).until(() -> former.now().version() > 2);
        // A successor's first action, which a frozen or partitioned server does not hear about.
        assertThat(ServerGenerations.claim(checkpoints(), 1, "successor", 9).generation())
            .isEqualTo(2);
        assertThatThrownBy(() -> former.result().get(40, TimeUnit.SECONDS))
            .hasMessageContaining("epoch=1 (expected 2): another server has taken this run over");
      }
      assertThat(own.latest().checkpoint()).as("no checkpoint after the takeover").isNull();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"async", "sync"})
  @Tag("nightly")
  void shouldSaveAndReportWhyWhenItsMediaDriverIsGone(String strategy) throws Exception {
    // The plan starts one worker, and a first synchronous round would wait for a second.
    try (RunParts parts =
        parts("tokens", "100000000", "strategy", strategy, "workers.count", "1")) {
      StateCheckpoints own = parts.checkpoints(checkpoints(), 3, "tiny");
      Coordinator.Plan plan = plan(parts, own);
      try (Coordinator coordinator = Coordinator.start(plan)) {
        await().atMost(TIMEOUT).until(() -> coordinator.now().version() > 2);
        Path driver = ChannelConfig.directoryFor("run-" + Long.toHexString(plan.run()));
        assertThat(driver).isDirectory();
        IoUtil.delete(driver.toFile(), false);
        assertThatThrownBy(() -> coordinator.result().get(40, TimeUnit.SECONDS))
            .hasCauseInstanceOf(ChannelException.class)
            .hasMessageContaining("the tensor channel ended")
            .hasMessageContaining("was deleted");
      }
      assertThat(own.latest().checkpoint().version()).isEqualTo(plan.monitor().now().version());
    }
  }

  @Test
  void shouldSaveWhenTheRunsActorFails() throws Exception {
    try (RunParts parts = parts("tokens", "100000000")) {
      StateCheckpoints own = parts.checkpoints(checkpoints(), 3, "tiny");
      Coordinator.Plan plan = plan(parts, own);
      try (Coordinator coordinator = Coordinator.start(plan)) {
        await().atMost(TIMEOUT).until(() -> coordinator.now().version() > 2);
        coordinator.tell(new ServerMessage.MailboxFailed(new IllegalStateException("a bug")));
        assertThatThrownBy(() -> coordinator.result().get(40, TimeUnit.SECONDS))
            .hasMessageContaining("a bug");
      }
      assertThat(own.latest().checkpoint().version()).isEqualTo(plan.monitor().now().version());
    }
  }

  @Test
  void shouldKeepTrainingWhileTheDiskIsFullAndSaveAgainWhenThereIsRoom() throws Exception {
    AtomicBoolean full = new AtomicBoolean();
    try (RunParts parts = parts("tokens", "100000000", "checkpoint.every", "100ms")) {
      StateCheckpoints own = parts.checkpoints(checkpoints(), 3, "tiny");
      own.guard((step, path) -> {
        if (full.get() && step.equals("write") && path.toString().contains("state")) {
          throw new IOException("No space left on device");
        }
      });
      try (Coordinator coordinator = Coordinator.start(plan(parts, own))) {
        await().atMost(TIMEOUT).until(() -> events(Metric.RunKind.CHECKPOINT) > 0);
        full.set(true);
        await().atMost(TIMEOUT).until(() -> events(Metric.RunKind.CHECKPOINT_FAILED) > 1);
        assertThat(logged("No space left on device")).isTrue();
        assertThat(coordinator.view().status().warnings())
            .anyMatch(w -> w.contains("No space left on device"));
        long then = coordinator.now().version();
        await().atMost(TIMEOUT).until(() -> coordinator.now().version() > then + 5);
        StoredCheckpoint before = own.latest().checkpoint();
        assertThat(before).as("the previous checkpoint is intact").isNotNull();
        assertThat(own.latest().corrupt()).isEmpty();
        full.set(false);
        await().atMost(TIMEOUT).until(() -> own.latest().checkpoint().version() > before.version());
        await()
            .atMost(TIMEOUT)
            .until(() ->
                coordinator.view().status().warnings().stream()
                    .noneMatch(w -> w.contains("No space")));
        coordinator.stop(new RunEnd.Other("enough"));
        assertThat(coordinator.result().get(40, TimeUnit.SECONDS).failure()).isEmpty();
      }
    }
  }

  /** Takes over from the checkpoints alone. */
  private StandbyRole.Successor successor(RunParts parts, StateCheckpoints checkpoints) {
    return new StandbyRole.Successor() {
      @Override
      public StandbyRole.TakeoverState succeed(long generation) throws IOException {
        StoredCheckpoint from = checkpoints.latest().checkpoint();
        return new StandbyRole.TakeoverState(
            new RunMonitor(parts.config().tokens(), metrics::add),
            from == null ? null : checkpoints.read(from),
            Origin.none("tiny"),
            ResumePosition.START);
      }

      @Override
      public boolean over() {
        return over.get();
      }
    };
  }

  private static CompletableFuture<StandbyRole.TakenOver> takenOver(Node node) {
    return node.role(StandbyRole.class).takenOver();
  }

  private Node host(RunParts parts, long run, Node launcher, SharedDriver driver, String role)
      throws Exception {
    StateCheckpoints own = parts.checkpoints(checkpoints(), 3, "tiny");
    return StandbyRole.start(
        new StandbyRole.Plan(
            run,
            parts,
            own,
            launcher.address(),
            0,
            driver.directory(),
            List.of(role),
            successor(parts, own)));
  }

  @Test
  @Tag("nightly")
  void shouldFormTheChainAgainAtTheStandby() throws Exception {
    long run = System.nanoTime();
    String[] settings = {
      "tokens", "100000000",
      "workers.count", "1",
      "workers.timeout", "10m",
      "stages.count", "2",
      "model.gpt.layers", "2",
      "management.enabled", "false",
    };
    try (RunParts first = parts(settings);
        RunParts second = parts(settings);
        SharedDriver driver =
            SharedDriver.launch(
                ChannelSettings.driver(first.config(), run, "test-" + Long.toHexString(run)));
        Node launcher =
            LauncherRole.start(first.config(), first.config().network().cluster().port());
        Node former = host(first, run, launcher, driver, "server-0")) {
      await().atMost(TIMEOUT).until(() -> takenOver(former).isDone());
      try (Node one = stage(launcher, "one");
          Node other = stage(launcher, "other");
          Node standby = host(second, run, launcher, driver, "server-1")) {
        RunMonitor before = takenOver(former).get().monitor();
        await().atMost(TIMEOUT).until(() -> before.now().version() > 0 && standby.isMember());
        former.close();
        await().atMost(TIMEOUT).until(() -> takenOver(standby).isDone());
        StandbyRole.TakenOver after = takenOver(standby).get();
        await().atMost(TIMEOUT).until(() -> after.view().status().pushes().accepted() > 1);
        assertThat(StageStatus.in(after.view().status().extras())).hasSize(2);
        standby.stop(new RunEnd.Other("enough"));
        assertThat(one.result().get(40, TimeUnit.SECONDS).reason()).isEqualTo("enough");
        assertThat(other.result().get(40, TimeUnit.SECONDS).reason()).isEqualTo("enough");
      }
    }
  }

  private static Node stage(Node launcher, String key) {
    Map<String, String> own = Map.of("akka.loglevel", "WARNING", "management.enabled", "false");
    return WorkerRole.start(
        new WorkerRole.Plan(
            launcher.address(), "127.0.0.1", 0, key, 0, 0, ConfigReader.set(own), notice -> {}),
        false);
  }

  @Test
  void shouldFailOverToTheStandbyAndKeepTheWorker() throws Exception {
    long run = System.nanoTime();
    String[] settings = {
      "tokens", "100000000",
      "workers.count", "1",
      "checkpoint.every", "100ms",
      "cluster.failure-detection", "quick",
      "management.enabled", "false",
    };
    try (RunParts first = parts(settings);
        RunParts second = parts(settings);
        SharedDriver driver =
            SharedDriver.launch(
                ChannelSettings.driver(first.config(), run, "test-" + Long.toHexString(run)));
        Node launcher =
            LauncherRole.start(first.config(), first.config().network().cluster().port());
        Node former = host(first, run, launcher, driver, "server-0")) {
      await().atMost(TIMEOUT).until(() -> takenOver(former).isDone());
      WorkerRole.Plan joining =
          new WorkerRole.Plan(
              launcher.address(),
              "127.0.0.1",
              0,
              "worker",
              1,
              0,
              ConfigReader.set(
                  Map.of(
                      "akka.loglevel", "WARNING",
                      "cluster.failure-detection", "quick",
                      "management.enabled", "false")),
              notice -> {});
      try (Node worker = WorkerRole.start(joining, false);
          Node standby = host(second, run, launcher, driver, "server-1")) {
        await().atMost(TIMEOUT).until(() -> events(Metric.RunKind.CHECKPOINT) > 1);
        assertThat(takenOver(standby).isDone()).isFalse();
        former.close();
        await().atMost(TIMEOUT).until(() -> takenOver(standby).isDone());
        assertThat(takenOver(standby).get().generation()).isEqualTo(2);
        await().atMost(TIMEOUT).until(() -> logged("server of epoch 2 goes on from version"));
        long saved = takenOver(standby).get().monitor().now().version();
        await()
            .atMost(TIMEOUT)
            .until(() -> takenOver(standby).get().monitor().now().version() > saved + 5);
        assertThat(worker.result().isDone()).as("the worker is still the same").isFalse();
        launcher.down("worker"); // Downs it, as if it were unreachable.
        assertThatThrownBy(() -> worker.result().get(40, TimeUnit.SECONDS))
            .hasCauseInstanceOf(JoinException.class)
            .hasMessageContaining("this node is no longer in the cluster");
        standby.stop(new RunEnd.Other("enough"));
        RunResult ended = standby.result().get(40, TimeUnit.SECONDS);
        assertThat(ended.reason()).isEqualTo("enough");
        assertThat(CheckpointStore.verify(ended.checkpoint()).ok()).isTrue();
        over.set(true);
      }
    }
  }

  @Test
  void shouldContinueATakenOverRunIfTheManagementPortIsInUse() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
        RunParts parts = parts("management.port", String.valueOf(taken.getLocalPort()))) {
      StateCheckpoints own = parts.checkpoints(checkpoints(), 3, "tiny");
      StandbyRole.Plan plan =
          new StandbyRole.Plan(
              System.nanoTime(), parts, own, "", 0, null, List.of(), successor(parts, own));
      try (Node host = StandbyRole.start(plan)) {
        StandbyRole.TakenOver run = takenOver(host).get(40, TimeUnit.SECONDS);
        List<String> notices = new ArrayList<>();
        assertThat(
                host.role(StandbyRole.class)
                    .manage(
                        host,
                        new StandbyRole.TakenOver(2, run.monitor(), run.view(), run.control()),
                        Notices.asLines(notices::add)))
            .isNull();
        assertThat(notices).singleElement().asString().contains("no dashboard");
        host.stop(new RunEnd.Other("enough"));
        assertThat(host.result().get(40, TimeUnit.SECONDS).reason()).isEqualTo("enough");
      }
    }
  }

  @Test
  void shouldReportThatAServerWasDowned() throws Exception {
    long run = System.nanoTime();
    String[] settings = {
      "tokens", "100000000",
      "workers.count", "1",
      "cluster.failure-detection", "quick",
      "management.enabled", "false",
    };
    try (RunParts parts = parts(settings);
        SharedDriver driver =
            SharedDriver.launch(
                ChannelSettings.driver(parts.config(), run, "test-" + Long.toHexString(run)));
        Node launcher =
            LauncherRole.start(parts.config(), parts.config().network().cluster().port());
        Node host = host(parts, run, launcher, driver, "server-0")) {
      await().atMost(TIMEOUT).until(() -> takenOver(host).isDone());
      launcher.down("server-0");
      assertThatThrownBy(() -> host.result().get(40, TimeUnit.SECONDS))
          .hasCauseInstanceOf(JoinException.class)
          .hasMessageContaining("this node is no longer in the cluster");
    }
  }
}
