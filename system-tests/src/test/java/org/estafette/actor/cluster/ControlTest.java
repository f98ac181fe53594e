package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.estafette.actor.control.Origin;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.server.RunResult;
import org.estafette.algorithm.server.ServerState;
import org.estafette.memory.FlatVector;
import org.estafette.training.checkpoint.CheckpointStore;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.monitor.RunControl.Reply;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.monitor.RunState;
import org.estafette.training.monitor.RunStatus;
import org.estafette.training.monitor.WorkerStatus;
import org.estafette.training.record.Metric;
import org.estafette.training.run.CountingModel;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Commands to a cluster while it trains. */
@Timeout(90)
@Tag("system")
final class ControlTest {
  // Long enough for a one-second timeout to expire if it were not paused.
  private static final Duration LONG = Duration.ofMillis(1300);

  /** Steps after which the workers block until the test releases them. */
  private static final int HOLD_FROM = 80;

  @TempDir Path dir;
  private Path text = Path.of("");
  private final Queue<Metric> metrics = new ConcurrentLinkedQueue<>();
  private final Queue<String> savedConfigs = new ConcurrentLinkedQueue<>();
  private String counter = UUID.randomUUID().toString();
  private long run = System.nanoTime();

  @BeforeEach
  void writeText() throws Exception {
    text = TinyRuns.text(dir);
  }

  @AfterEach
  void releaseSteps() {
    CountingModel.release(counter); // A step that waits would outlive its run.
  }

  private RunParts parts(String... more) throws Exception {
    String[] common = {
      "model.kind",
      CountingModel.class.getName(),
      "model.options.counter",
      '"' + counter + '"',
      "model.options.holds",
      "estafette-",
      "model.options.hold-from",
      String.valueOf(HOLD_FROM),
      "evaluation.sample",
      "0",
    };
    return TinyRuns.parts(
        text, Stream.concat(Stream.of(common), Stream.of(more)).toArray(String[]::new));
  }

  private Coordinator start(RunParts parts, int workers) throws Exception {
    return Coordinator.start(
        new Coordinator.Plan(
            run,
            parts,
            new RunMonitor(parts.config().tokens(), metrics::add),
            checkpoints(parts),
            null,
            workers,
            0,
            new Origin("tiny-1", "test", savedConfigs::add)));
  }

  private StateCheckpoints checkpoints(RunParts parts) throws Exception {
    return parts.checkpoints(dir.resolve("checkpoints-" + run), 3, "tiny");
  }

  private static Reply outcome(CompletionStage<Reply> asked) throws Exception {
    return asked.toCompletableFuture().get(40, TimeUnit.SECONDS);
  }

  private static RunResult end(Coordinator coordinator) throws Exception {
    return coordinator.result().get(60, TimeUnit.SECONDS);
  }

  private List<Metric.PushRecord> accepted() {
    return metrics.stream()
        .filter(m -> m instanceof Metric.PushRecord p && p.outcome() != Metric.PushStatus.REFUSED)
        .map(Metric.PushRecord.class::cast)
        .toList();
  }

  private Stream<Metric.RunEvent> events(Metric.RunKind kind) {
    return metrics.stream()
        .filter(m -> m instanceof Metric.RunEvent e && e.kind() == kind)
        .map(Metric.RunEvent.class::cast);
  }

  private void awaitPushes(int pushes) {
    await().atMost(Duration.ofSeconds(30)).until(() -> accepted().size() >= pushes);
  }

  /** Pauses while the workers are blocked in a step, so the run cannot finish first. */
  private Reply pause(Coordinator coordinator) throws Exception {
    await().atMost(Duration.ofSeconds(30)).until(() -> CountingModel.steps(counter) > HOLD_FROM);
    CompletionStage<Reply> asked = coordinator.control().pause("ada");
    await()
        .atMost(Duration.ofSeconds(10))
        .until(() -> coordinator.view().status().state() == RunState.PAUSED);
    CountingModel.release(counter);
    return outcome(asked);
  }

  /** Waits for pushes in flight, then checks that no step or push follows. */
  private void assertIdle(Duration during) {
    long steps = CountingModel.steps(counter);
    int[] pushes = {-1};
    await()
        .pollInterval(Duration.ofMillis(200))
        .until(() -> {
          int before = pushes[0];
          pushes[0] = accepted().size();
          return pushes[0] == before;
        });
    await()
        .during(during)
        .atMost(during.plusSeconds(10))
        .until(() -> accepted().size() == pushes[0] && CountingModel.steps(counter) == steps);
  }

  private void assertStatisticsAreThePushes(Coordinator coordinator) {
    List<WorkerStatus> statistics = coordinator.view().workers();
    RunMonitor.Snapshot s = coordinator.now();
    assertThat(statistics.stream().mapToLong(w -> w.work().localSteps()).sum())
        .isEqualTo(accepted().stream().mapToLong(Metric.PushRecord::steps).sum())
        .isEqualTo(s.localSteps());
    assertThat(
            statistics.stream()
                .mapToLong(w -> w.outcomes().accepted() + w.outcomes().merged())
                .sum())
        .isEqualTo(accepted().size())
        .isEqualTo(s.updates().pushes().accepted() + s.updates().pushes().merged());
    assertThat(statistics.stream().mapToDouble(w -> w.outcomes().contribution()).sum())
        .isCloseTo(1, org.assertj.core.data.Offset.offset(1e-9));
  }

  @ParameterizedTest
  @CsvSource({
    "async, grace.window, 20ms",
    "gossip, gossip.timeout, 1s",
  })
  void shouldTakeNoStepsWhilePausedAndLoseNothing(String strategy, String key, String value)
      throws Exception {
    try (RunParts parts =
        parts(
            "strategy",
            strategy,
            key,
            value,
            "tokens",
            "8960",
            "workers.count",
            "3",
            "grace.predictive",
            "false",
            // A neighbour's message is lost if it arrives before its receiver has started.
            "model.options.start-together",
            value.equals("1s") ? "3" : "0",
            "workers.timeout",
            "1s")) {
      Coordinator coordinator = start(parts, 3);
      RunResult ended;
      try (coordinator) {
        awaitPushes(4);
        assertThat(coordinator.view().status().state()).isEqualTo(RunState.TRAINING);
        assertThat(pause(coordinator))
            .isEqualTo(new Reply.Done("paused by ada: all workers have paused"));
        assertThat(outcome(coordinator.control().pause("bob")).detail()).contains("by ada");
        RunStatus paused = coordinator.view().status();
        assertThat(paused.state()).isEqualTo(RunState.PAUSED);
        assertThat(paused.reason()).isEqualTo("paused by ada");
        assertIdle(LONG);
        assertThat(coordinator.view().status().progress().seconds())
            .as("a pause takes no time")
            .isEqualTo(paused.progress().seconds());
        Reply saved = outcome(coordinator.control().checkpoint("ada"));
        if (strategy.equals("sync") && saved instanceof Reply.Conflict c) {
          assertThat(c.detail()).contains("within a round");
        } else {
          assertThat(saved).isInstanceOf(Reply.Done.class);
          assertThat(CheckpointStore.verify(Path.of(saved.detail())).ok()).isTrue();
        }
        assertIdle(Duration.ofMillis(300));
        assertThat(outcome(coordinator.control().resume("ada"))).isInstanceOf(Reply.Done.class);
        assertThat(coordinator.view().status().state()).isNotEqualTo(RunState.PAUSED);
        ended = end(coordinator);
      }
      assertThat(ended.finished()).isTrue();
      assertThat(ended.failure()).isEmpty();
      assertStatisticsAreThePushes(coordinator);
      RunMonitor.Snapshot s = coordinator.now();
      assertThat(s.updates().pushes().refused()).as("nobody asked twice").isEmpty();
      if (strategy.equals("async") || strategy.equals("sync")) {
        assertThat(s.localSteps()).isEqualTo(280);
        assertThat(CountingModel.steps(counter)).as("no step was in vain").isEqualTo(280);
      } else if (value.equals("1s")) {
        assertThat(accepted())
            .as("nobody timed out waiting for a neighbour")
            .allMatch(p -> p.mix() != null && p.mix().held() == 0);
      }
      assertThat(events(Metric.RunKind.PAUSED)).hasSize(1);
      assertThat(events(Metric.RunKind.RESUMED)).hasSize(1);
      assertThat(accepted())
          .as("no round has the pause in it")
          .allMatch(p -> p.roundSeconds() <= p.seconds() + 1);
      assertThat(coordinator.view().status().state()).isEqualTo(RunState.ENDED);
      assertThat(coordinator.port().leased()).as("leased vectors").isZero();
    }
  }

  @ParameterizedTest
  @Tag("nightly")
  @CsvSource({
    "async, grace.window, 0s",
    "sync, outer.rule, nesterov",
    "relay, relay.timeout, 1s",
    "relay, relay.asynchronous, true",
    "gossip, gossip.method, ad-psgd",
  })
  void otherMethodsShouldPauseToo(String strategy, String key, String value) throws Exception {
    shouldTakeNoStepsWhilePausedAndLoseNothing(strategy, key, value);
  }

  @Test
  @Tag("nightly")
  void shouldEndWithTheSameBitsWhetherItWasPausedOrNot() throws Exception {
    String[] settings = {
      "strategy", "sync", "outer.rule", "nesterov", "schedule.scope", "shard", "tokens", "8960"
    };
    FlatVector[] ends = new FlatVector[2];
    for (int i = 0; i < 2; i++) {
      run++;
      counter = UUID.randomUUID().toString();
      metrics.clear();
      try (RunParts parts = parts(settings);
          Coordinator coordinator = start(parts, 2)) {
        if (i == 0) {
          CountingModel.release(counter);
        } else {
          pause(coordinator);
          assertIdle(Duration.ofMillis(300));
          outcome(coordinator.control().resume("ada"));
        }
        ServerState last =
            checkpoints(parts).read(CheckpointStore.open(end(coordinator).checkpoint()));
        ends[i] = last.vectors().get(ServerState.PARAMETERS);
      }
    }
    assertThat(events(Metric.RunKind.PAUSED)).as("it was paused").hasSize(1);
    for (long i = 0; i < ends[0].length(); i++) {
      assertThat(ends[1].get(i)).isEqualTo(ends[0].get(i));
    }
  }

  @Test
  @Tag("nightly")
  void shouldTellAWorkerThatJoinsWhilePaused() throws Exception {
    try (RunParts parts = parts("tokens", "100000000");
        Coordinator coordinator = start(parts, 1)) {
      pause(coordinator);
      try (Node node =
          WorkerRole.start(
              new WorkerRole.Plan(
                  coordinator.address(),
                  "127.0.0.1",
                  0,
                  "joined",
                  1,
                  1,
                  ConfigReader.set(Map.of("akka.loglevel", "WARNING")),
                  notice -> {}),
              false)) {
        await()
            .atMost(Duration.ofSeconds(30))
            .until(() ->
                coordinator.view().workers().stream()
                    .anyMatch(w -> w.live() && w.key().equals("joined")));
        assertIdle(Duration.ofSeconds(1));
        outcome(coordinator.control().resume("ada"));
        await()
            .atMost(Duration.ofSeconds(30))
            .until(() -> accepted().stream().anyMatch(p -> p.worker().equals("worker-1")));
        node.close();
        await()
            .atMost(Duration.ofSeconds(30))
            .until(() -> !coordinator.view().workers().get(1).restarts().isEmpty());
        assertThat(coordinator.view().workers().get(1).restarts().getFirst().cause())
            .isEqualTo("left gracefully");
        assertThat(events(Metric.RunKind.MEMBER))
            .extracting(Metric.RunEvent::text)
            .anyMatch(t -> t.endsWith(" is a member"));
      }
      assertThat(outcome(coordinator.control().stop("ada"))).isInstanceOf(Reply.Done.class);
      RunResult ended = end(coordinator);
      assertThat(ended.reason()).isEqualTo("stopped by ada");
      assertThat(ended.stopped()).isTrue();
      assertThat(CheckpointStore.verify(ended.checkpoint()).ok()).isTrue();
      assertThat(outcome(coordinator.control().pause("ada"))).isInstanceOf(Reply.Conflict.class);
    }
  }

  @ParameterizedTest
  @CsvSource({"async", "gossip"})
  void shouldStopWhilePaused(String strategy) throws Exception {
    try (RunParts parts = parts("strategy", strategy, "tokens", "100000000")) {
      Coordinator coordinator = start(parts, 2);
      try (coordinator) {
        pause(coordinator);
        outcome(coordinator.control().stop("ada"));
        RunResult ended = end(coordinator);
        assertThat(ended.stopped()).isTrue();
        assertThat(CheckpointStore.verify(ended.checkpoint()).ok()).isTrue();
      }
      assertThat(coordinator.port().leased()).as("leased vectors").isZero();
    }
  }

  @Test
  void shouldNotLoseAStopThatComesBeforeTheServer() throws Exception {
    CountingModel.release(counter);
    try (RunParts parts = parts("tokens", "100000000");
        Coordinator coordinator = start(parts, 1)) {
      coordinator.stop(new RunEnd.Other("at once"));
      assertThat(end(coordinator).reason()).isEqualTo("at once");
    }
  }

  @ParameterizedTest
  @CsvSource({"async", "sync", "gossip"})
  void shouldChangeAllKeysOrNone(String strategy) throws Exception {
    String[] settings = {"strategy", strategy, "tokens", "100000000", "schedule.kind", "wsd"};
    try (RunParts parts = parts(settings);
        Coordinator coordinator = start(parts, 2)) {
      awaitPushes(4);
      Reply unknown =
          outcome(
              coordinator
                  .control()
                  .change(Map.of("tokens", "64000", "checkpoint.evry", "1s"), "ada"));
      assertThat(unknown).isInstanceOf(Reply.Invalid.class);
      assertThat(unknown.detail())
          .contains("unknown key checkpoint.evry")
          .contains("closest key that can be changed is checkpoint.every")
          .contains("evaluation.batches");
      assertThat(outcome(coordinator.control().change(Map.of("outer.rate", "2"), "ada")).detail())
          .contains("outer.rate cannot be changed");
      assertThat(outcome(coordinator.control().change(Map.of("evaluation.every", "7"), "ada")))
          .isInstanceOf(Reply.Invalid.class);
      assertThat(outcome(coordinator.control().change(Map.of("tokens", "1"), "ada")))
          .isInstanceOf(Reply.Conflict.class);
      assertThat(savedConfigs).as("nothing was changed").isEmpty();
      assertThat(events(Metric.RunKind.CHANGED)).isEmpty();

      Reply done =
          outcome(
              coordinator
                  .control()
                  .change(Map.of("estafette.tokens", "6400", "checkpoint.every", "1s"), "ada"));
      assertThat(done).isInstanceOf(Reply.Done.class);
      assertThat(done.detail()).contains("tokens 100000000 -> 6400", "before it has cooled down");
      assertThat(savedConfigs).hasSize(1);
      assertThat(ConfigReader.joined(savedConfigs.element(), Settings.NONE).tokens())
          .isEqualTo(6400);
      assertThat(coordinator.view().config()).isEqualTo(savedConfigs.element());
      assertThat(coordinator.view().status().progress().budgetTokens()).isEqualTo(6400);
      CountingModel.release(counter);
      assertThat(end(coordinator).finished()).isTrue();
      assertThat(coordinator.now().tokens()).isGreaterThanOrEqualTo(6400);
    }
  }

  @Test
  void shouldGiveMoreToWorkersThatHadNothingLeftToDo() throws Exception {
    // The second worker is in its round while the first has nothing left.
    try (RunParts parts =
        parts(
            "model.options.holds",
            "estafette-local-1",
            "model.options.hold-from",
            "0",
            "tokens",
            "640",
            "local-steps.dynamic",
            "false")) {
      try (Coordinator coordinator = start(parts, 2)) {
        awaitPushes(3); // 20 steps in rounds of 5, one of which is held.
        Reply longer = outcome(coordinator.control().change(Map.of("tokens", "6400"), "ada"));
        assertThat(longer).isInstanceOf(Reply.Done.class);
        awaitPushes(10); // By the first worker alone.
        CountingModel.release(counter);
        assertThat(end(coordinator).finished()).isTrue();
        assertThat(coordinator.now().tokens()).isEqualTo(6400);
        assertThat(CountingModel.steps(counter)).isEqualTo(200);
      }
    }
  }

  @Test
  void shouldReportWhyAWorkerIsGone() throws Exception {
    try (RunParts parts = parts("model.options.fails", "estafette-local-1", "tokens", "12800")) {
      CountingModel.release(counter);
      try (Coordinator coordinator = start(parts, 2)) {
        assertThat(end(coordinator).finished()).isTrue();
        List<WorkerStatus.Restart> ends =
            coordinator.view().workers().stream().flatMap(w -> w.restarts().stream()).toList();
        assertThat(ends).hasSize(1);
        assertThat(ends.getFirst().cause()).isEqualTo("its actor failed: no tenth step");
        assertThat(ends.getFirst().stepsLost()).isPositive();
        assertThat(metrics)
            .anyMatch(m ->
                m instanceof Metric.WorkerEvent e
                    && e.kind() == Metric.Kind.LOST
                    && e.reason()
                        .startsWith("its actor failed: no tenth step; local steps lost: "));
      }
    }
  }

  @Test
  void shouldContinueCountingWhereItsCheckpointWasTaken() throws Exception {
    try (RunParts parts = parts("tokens", "12800")) {
      StoredCheckpoint saved;
      try (Coordinator coordinator = start(parts, 2)) {
        awaitPushes(8);
        CompletionStage<Reply> stop = coordinator.control().stop("ada");
        CountingModel.release(counter);
        outcome(stop);
        saved = CheckpointStore.open(end(coordinator).checkpoint());
      }
      StateCheckpoints store = checkpoints(parts);
      RunMonitor monitor = new RunMonitor(parts.config().tokens(), metrics::add);
      monitor.restoreCounters(java.util.Objects.requireNonNull(store.counters(saved)));
      double before = monitor.now().seconds();
      assertThat(before).isPositive();
      run++;
      try (Coordinator coordinator =
          Coordinator.start(
              new Coordinator.Plan(
                  run,
                  parts,
                  monitor,
                  store,
                  store.read(saved),
                  2,
                  0,
                  new Origin(
                      "tiny-1",
                      "test",
                      List.copyOf(metrics)::forEach,
                      new RunStatus.CheckpointStatus(saved.folder().toString(), 8, before),
                      savedConfigs::add,
                      null)))) {
        assertThat(coordinator.view().status().checkpoint()).isNotNull();
        assertThat(end(coordinator).finished()).isTrue();
        assertThat(coordinator.now().seconds()).isGreaterThan(before);
        assertThat(coordinator.now().totalSeconds())
            .isGreaterThan(coordinator.now().trainingSeconds());
        assertStatisticsAreThePushes(coordinator);
      }
      try (Stream<Path> shm = Files.list(Path.of("/dev/shm"))) {
        assertThat(shm).noneMatch(p -> p.getFileName().toString().contains(Long.toHexString(run)));
      }
    }
  }
}
