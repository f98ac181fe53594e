package org.estafette.actor.cluster;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.estafette.RunEvent;
import org.estafette.RunHistory;
import org.estafette.TestRun;
import org.estafette.TrainingConfig;
import org.estafette.actor.control.Origin;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.server.RunResult;
import org.estafette.cli.Programs;
import org.estafette.training.checkpoint.CheckpointStore;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.monitor.TopologyStatus;
import org.estafette.training.record.Metric;
import org.estafette.training.record.summary.Exchanges;
import org.estafette.training.record.summary.Summary;
import org.estafette.training.run.FailingModel;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.TinyRuns;
import org.estafette.training.simulation.WitnessMailbox;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whole clusters without a server, in this JVM. */
@Timeout(60)
@Tag("system")
final class PeerClusterTest {
  @TempDir Path dir;
  private Path text = Path.of("");
  private final Queue<Metric> metrics = new ConcurrentLinkedQueue<>();
  private final long run = System.nanoTime();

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

  private TrainingConfig tiny(String strategy) {
    return TrainingConfig.tiny()
        .set("workers.count", 4)
        .set("strategy", strategy)
        .set("management.enabled", false)
        .folder(dir.resolve("run"));
  }

  private static RunHistory train(TrainingConfig config) throws Exception {
    try (TestRun run = TestRun.inThisJvm(config)) {
      Set<Path> shared = Programs.shared(ProcessHandle.current());
      RunHistory history = run.finish();
      assertThat(history.result().finished()).isTrue();
      assertThat(history.violations()).isEmpty();
      assertThat(shared).noneMatch(Files::exists);
      return history;
    }
  }

  private RunParts parts(String... more) throws Exception {
    Stream<String> common = Stream.of("workers.count", "4", "evaluation.sample", "0");
    return TinyRuns.parts(text, Stream.concat(common, Stream.of(more)).toArray(String[]::new));
  }

  private Coordinator.Plan plan(RunParts parts, int local, int more) throws Exception {
    return new Coordinator.Plan(
        run,
        parts,
        new RunMonitor(parts.config().tokens(), metrics::add),
        parts.checkpoints(dir.resolve("checkpoints"), 3, "tiny"),
        null,
        local,
        more,
        Origin.none(parts.config().name()));
  }

  private static RunResult end(Coordinator coordinator) throws Exception {
    return coordinator.result().get(45, TimeUnit.SECONDS);
  }

  private Stream<Metric.PushRecord> rounds() {
    return metrics.stream()
        .filter(m -> m instanceof Metric.PushRecord p && p.outcome() == Metric.PushStatus.ACCEPTED)
        .map(Metric.PushRecord.class::cast);
  }

  private long rounds(String worker) {
    return rounds().filter(p -> p.worker().equals(worker)).count();
  }

  private static Exchanges exchanges(Coordinator coordinator) {
    Exchanges e = coordinator.now().updates().exchanges();
    return requireNonNull(e);
  }

  @ParameterizedTest
  @CsvSource({
    "relay, topology.kind, chain",
    "relay, relay.overlap, true",
    "relay, relay.trees, double",
    "relay, relay.form, gradient",
    "relay, relay.asynchronous, true",
    "gossip, topology.kind, ring",
    "gossip, gossip.method, gradient-tracking",
    "gossip, gossip.method, qg",
    "gossip, gossip.method, sgp",
    "gossip, gossip.method, push-sum",
    "gossip, gossip.method, consensus-control",
    "gossip, gossip.asynchronous, true",
    "gossip, gossip.method, ad-psgd",
  })
  void shouldTrainToTheEndWithoutAServer(String strategy, String key, String value)
      throws Exception {
    // Asynchronous workers do not wait for each other, so a late starter needs time for a round.
    long tokens = key.endsWith("asynchronous") || value.equals("ad-psgd") ? 25_600 : 9_600;
    RunHistory history = train(tiny(strategy).set(key, value).set("tokens", tokens));
    Summary summary = history.result().summary();
    assertThat(CheckpointStore.verify(history.result().checkpoint()).ok()).isTrue();
    List<RunHistory.Push> rounds =
        history.pushes().stream().filter(RunHistory.Push::applied).toList();
    assertThat(summary.finalLoss()).isLessThan(rounds.getFirst().loss() - 0.2);
    assertThat(summary.validationLoss()).isNotNull().isLessThan(rounds.getFirst().loss() - 0.2);
    assertThat(summary.tokens()).isGreaterThanOrEqualTo(tokens);
    assertThat(rounds.stream().mapToLong(RunHistory.Push::tokens).sum())
        .isEqualTo(summary.tokens());
    assertThat(rounds.stream().map(RunHistory.Push::worker).distinct()).hasSize(4);
    assertThat(summary.exchanges().consensus()).isNotNull().isBetween(0.0, 100.0);
    assertThat(summary.exchanges().fresh()).isPositive();
    assertThat(history.messages().applied()).isPositive();
    assertThat(summary.exchanges().repairs()).isZero();
    assertThat(summary.workerRestarts()).isZero();
    assertThat(summary.pushes().refused()).doesNotContainKeys("not_finite", "wrong_shape");
  }

  @Test
  void aUsersMailboxShouldSeeWhatItSeesInTheSimulator() throws Exception {
    try (RunParts parts =
        parts(
            "strategy", "gossip",
            "mailbox", WitnessMailbox.class.getName(),
            "tokens", "100000000",
            "local-steps.count", "3")) {
      Coordinator coordinator = Coordinator.start(plan(parts, 4, 0));
      try (coordinator) {
        // Workers send their figures only now and then, so the run must last until they have.
        await()
            .atMost(Duration.ofSeconds(45))
            .untilAsserted(() ->
                assertThat(
                        Optional.ofNullable(coordinator.now().telemetry())
                            .map(t -> t.figures())
                            .orElse(Map.of()))
                    .containsEntry("steps_heard", 3.0)
                    .containsEntry("stale", 0.0));
        coordinator.stop(new RunEnd.Other("enough"));
        end(coordinator);
      }
      assertThat(exchanges(coordinator).fresh()).isPositive();
      assertThat(coordinator.port().leased()).as("leased vectors").isZero();
    }
  }

  @Test
  void theHistoryShouldFollowMessagesThroughFaults() throws Exception {
    TrainingConfig config =
        tiny("gossip").set("gossip.asynchronous", true).set("tokens", 100_000_000);
    try (TestRun run = TestRun.inThisJvm(config)) {
      run.inject("kind = duplicate, probability = 0.5, seconds = 60");
      run.inject("kind = lose, probability = 0.3, seconds = 60");
      run.await(RunEvent.of("worker-1", "applied"));
      run.inject("kind = kill, who = worker-1");
      run.await(RunEvent.of("kill", "ended"));
      for (int round = 0; round < 20; round++) {
        run.await(RunEvent.of("worker-1", "applied"));
      }
      RunHistory history = run.stop();
      assertThat(history.violations()).isEmpty();
      RunHistory.Messages messages = history.messages();
      assertThat(List.of(messages.applied(), messages.refused(), messages.lost()))
          .allMatch(count -> count > 0);
    }
  }

  @Test
  void shouldHoldNothingOverInRoundsWhenNothingIsLost() throws Exception {
    RunHistory history = train(tiny("gossip"));
    assertThat(history.result().summary().exchanges().held()).isZero();
    // All workers finish the round that exhausts the budget, so their counts are equal.
    int each = history.events(RunEvent.of("worker-0", "applied")).size();
    assertThat(each).isBetween(20, 21);
    for (int i = 1; i < 4; i++) {
      assertThat(history.events(RunEvent.of("worker-" + i, "applied"))).hasSize(each);
    }
  }

  @Test
  void shouldBeginWithoutAWorkerThatDoesNotCome() throws Exception {
    try (RunParts parts =
        parts(
            "strategy",
            "relay",
            "workers.timeout",
            "2s",
            "model.kind",
            FailingModel.class.getName(),
            "model.options.name",
            "\"estafette-local-1\"")) {
      Coordinator coordinator = Coordinator.start(plan(parts, 4, 0));
      RunResult ended;
      try (coordinator) {
        ended = end(coordinator);
      }
      assertThat(ended.reason()).isEqualTo("finished");
      assertThat(coordinator.now().localSteps()).isGreaterThanOrEqualTo(400);
      assertThat(coordinator.port().leased()).as("leased vectors").isZero();
    }
  }

  @Test
  void shouldAttachAWorkerThatJoinsLaterWithoutStoppingTheOthers() throws Exception {
    try (RunParts parts =
            parts("strategy", "relay", "tokens", "100000000", "workers.timeout", "1s");
        Coordinator coordinator = Coordinator.start(plan(parts, 3, 1))) {
      await().atMost(Duration.ofSeconds(20)).until(() -> rounds("worker-2") > 2);
      try (Node node =
          WorkerRole.start(
              new WorkerRole.Plan(
                  coordinator.address(),
                  "127.0.0.1",
                  0,
                  "joined",
                  1,
                  0,
                  ConfigReader.set(Map.of("akka.loglevel", "WARNING")),
                  notice -> {}),
              false)) {
        await().atMost(Duration.ofSeconds(30)).until(() -> rounds("worker-3") > 2);
        long before = rounds("worker-0");
        await().atMost(Duration.ofSeconds(20)).until(() -> rounds("worker-0") > before + 2);
        assertThat(exchanges(coordinator).generation()).isEqualTo(2);
        node.close();
        await().atMost(Duration.ofSeconds(20)).until(() -> exchanges(coordinator).repairs() == 1);
        long survivors = rounds("worker-0");
        await().atMost(Duration.ofSeconds(20)).until(() -> rounds("worker-0") > survivors + 2);
      }
      coordinator.stop(new RunEnd.Other("enough"));
      assertThat(end(coordinator).reason()).isEqualTo("enough");
    }
  }

  @Test
  @Timeout(120)
  void joinedNodesShouldFormTheNamedGraphInTheirPlaces() throws Exception {
    try (RunParts parts =
            parts(
                "strategy",
                "gossip",
                "tokens",
                "100000000",
                "workers.count",
                "1",
                "topology.kind",
                "star",
                "topology.places",
                "[hub]");
        Coordinator coordinator = Coordinator.start(plan(parts, 1, 0));
        Node _ = join(coordinator, "pair", 2)) {
      awaitStar(coordinator, "worker-1", "worker-2", "worker-3");
      try (Node _ = join(coordinator, "hub", 1)) {
        awaitStar(coordinator, "worker-0", "worker-1", "worker-2", "worker-3");
      }
      awaitStar(coordinator, "worker-1", "worker-2", "worker-3");
      coordinator.stop(new RunEnd.Other("enough"));
      assertThat(end(coordinator).reason()).isEqualTo("enough");
    }
    assertThat(metrics)
        .anyMatch(m ->
            m instanceof Metric.RunEvent e && e.text().contains("kept for a node with --key hub"));
  }

  private static Node join(Coordinator coordinator, String key, int workers) throws Exception {
    return WorkerRole.start(
        new WorkerRole.Plan(
            coordinator.address(),
            "127.0.0.1",
            0,
            key,
            workers,
            0,
            ConfigReader.set(Map.of("akka.loglevel", "WARNING")),
            _ -> {}),
        false);
  }

  /** Waits until the run reports that star, and its hub averages with all the leaves. */
  private void awaitStar(Coordinator coordinator, String hub, String... leaves) {
    await()
        .atMost(Duration.ofSeconds(40))
        .untilAsserted(() ->
            assertThat(coordinator.view().topology().links())
                .containsExactlyInAnyOrderElementsOf(
                    Stream.of(leaves).map(leaf -> new TopologyStatus.Link(hub, leaf)).toList()));
    assertThat(coordinator.view().topology().kind()).isEqualTo("star");
    long before = rounds(hub);
    await()
        .atMost(Duration.ofSeconds(20))
        .until(() ->
            rounds()
                .filter(p -> p.worker().equals(hub))
                .skip(before)
                .anyMatch(p -> p.mix() != null && p.mix().fresh() == leaves.length));
  }

  @Test
  void shouldContinueFromTheMeanOfAResumedRun() throws Exception {
    Path folder = train(tiny("relay")).result().folder();
    RunHistory resumed = train(TrainingConfig.resume(folder).set("tokens", 15_360));
    assertThat(resumed.result().summary().tokens()).isBetween(15_360L, 16_640L);
    // They start from the trained parameters, not from the seed.
    assertThat(resumed.pushes().getFirst().loss()).isLessThan(3.5);
  }
}
