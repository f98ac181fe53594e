package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.monitor.RunControl;
import org.estafette.training.monitor.RunControl.Reply;
import org.estafette.training.monitor.TopologyStatus;
import org.estafette.training.monitor.WorkerStatus;
import org.estafette.training.record.Metric;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real runs with a server for each region, all in this JVM. */
@Timeout(240)
@Tag("system")
class RegionsTest {
  private static final Duration LONG = Duration.ofSeconds(90);

  private static final String[] COMPRESSED = {
    "regions.names", "[eu, us]",
    "regions.pushes", "4",
    "workers.count", "4",
    "exchange.codec", "8-bit",
    "exchange.overlap", "true",
    "schedule.warmup", "0",
    "history.record", "false"
  };

  @TempDir Path dir;

  private static Reply reply(CompletionStage<Reply> command) throws Exception {
    return command.toCompletableFuture().get(60, TimeUnit.SECONDS);
  }

  private static Node join(InvitingRun run, String key, boolean serves) {
    Map<String, String> own =
        Map.of("akka.loglevel", "WARNING", "regions.join", "us", "regions.serve", "" + serves);
    return WorkerRole.start(
        new WorkerRole.Plan(
            run.coordinator.address(), "127.0.0.1", 0, key, 1, 0, ConfigReader.set(own), _ -> {}),
        false);
  }

  private static long steps(List<Metric.PushRecord> pushes, String prefix) {
    return pushes.stream()
        .filter(p -> p.worker().startsWith(prefix))
        .mapToLong(Metric.PushRecord::steps)
        .sum();
  }

  @Test
  void shouldSpendTheBudgetThroughTheRegionsAndCompressOnlyBetweenTheServers() throws Exception {
    try (RunParts parts = TinyRuns.parts(TinyRuns.text(dir), COMPRESSED)) {
      TinyCluster run = new TinyCluster(parts, dir, 4);

      assertThat(steps(run.pushes(), "region-")).isEqualTo(parts.budget().steps());
      assertThat(run.monitor.now().localSteps()).isEqualTo(parts.budget().steps());
      assertThat(steps(run.pushes(), "worker-")).isGreaterThanOrEqualTo(parts.budget().steps());
      assertThat(run.monitor.now().version()).isLessThan(parts.budget().steps() / 5 / 2);
      assertThat(run.monitor.machines().links())
          .hasEntrySatisfying("region-1", link -> assertThat(link.codec()).isIn("8-bit", null))
          .hasEntrySatisfying("worker-0", link -> assertThat(link.codec()).isIn("none", null));
    }
  }

  /**
   * Steps that a region takes while its push is in flight never reach the main model. On a busy
   * machine they can be most of a budget, so this test counts pushes: an undisturbed run makes 20.
   */
  @Test
  void theMainModelShouldLearnFromTwentyPushes() throws Exception {
    try (InvitingRun run = new InvitingRun(dir, 4, _ -> {}, COMPRESSED)) {
      Coordinator coordinator = run.coordinator;
      await()
          .pollInterval(Duration.ofMillis(5))
          .atMost(LONG)
          .until(() -> coordinator.now().version() >= 20);
      // The next push brings the run's first validation.
      assertThat(reply(coordinator.control().change(Map.of("evaluation.every", "1e-9"), "test")))
          .isInstanceOf(Reply.Done.class);
      Double loss =
          await()
              .pollInterval(Duration.ofMillis(5))
              .atMost(LONG)
              .until(() -> coordinator.now().validated().validationLoss(), Objects::nonNull);
      assertThat(loss).isLessThan(2);
    }
  }

  @Test
  @Tag("nightly")
  void shouldLetWorkersWaitForAServerAndASecondOneTakeOver() throws Exception {
    Queue<Metric> metrics = new ConcurrentLinkedQueue<>();
    String[] settings = {
      "regions.names",
      "[eu, us]",
      "regions.pushes",
      "1000000",
      "workers.count",
      "1",
      "workers.speeds",
      "[0.2]",
      "history.record",
      "false"
    };
    try (InvitingRun run = new InvitingRun(dir, 1, metrics::add, settings)) {
      RunControl control = run.coordinator.control();
      run.awaitRounds("local-0");
      assertThat(run.coordinator.view().status().warnings())
          .contains("region us waits for a node with --region-server us");
      InvitingRun.Guest guest = run.join("guest", 1, "regions.join", "us");
      assertThatThrownBy(() -> guest.node().result().get(60, TimeUnit.SECONDS))
          .hasCauseInstanceOf(ConfigException.class)
          .hasMessageContaining("would be a guest");

      try (Node first = join(run, "first", true)) {
        run.awaitRounds("first");
        try (Node second = join(run, "second", true)) {
          run.awaitRounds("second");
          assertThat(run.worker("second-server-us")).isEmpty();
          String worker = run.worker("second").orElseThrow().worker();
          assertThat(run.coordinator.view().topology().links())
              .contains(
                  new TopologyStatus.Link(worker, "region-1"),
                  new TopologyStatus.Link("region-1", "server"))
              .doesNotContain(new TopologyStatus.Link(worker, "server"));
          assertThat(run.coordinator.now().workers()).isEqualTo(3);
          assertThat(reply(control.pause("test")).toString()).contains("all workers have paused");
          assertThat(reply(control.resume("test"))).isInstanceOf(Reply.Done.class);
          assertThat(reply(control.release(worker, "test"))).isInstanceOf(Reply.Conflict.class);
          assertThat(run.coordinator.now().version()).isZero();

          // A server that leaves pushes what it has, long before its usual time.
          first.stop(RunEnd.INTERRUPTED);
          first.result().get(60, TimeUnit.SECONDS);
          await().atMost(LONG).until(() -> run.worker("second-server-us").isPresent());
          assertThat(run.coordinator.now().version()).isEqualTo(1);
          run.awaitRounds("second");

          second.stop(RunEnd.INTERRUPTED);
          second.result().get(60, TimeUnit.SECONDS);
          await()
              .atMost(LONG)
              .until(() -> !run.worker("second-server-us").map(WorkerStatus::live).orElseThrow());
          assertThat(run.coordinator.now().version()).isEqualTo(2);
        }
      }
      assertThat(metrics)
          .noneMatch(m -> m instanceof Metric.WorkerEvent e && e.kind() == Metric.Kind.LOST);
      assertThat(reply(control.checkpoint("test"))).isInstanceOf(Reply.Done.class);
    }
  }
}
