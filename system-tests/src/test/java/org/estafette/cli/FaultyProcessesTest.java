package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.apache.commons.io.function.Uncheck;
import org.estafette.RunEvent;
import org.estafette.RunHistory;
import org.estafette.TestRun;
import org.estafette.TrainingConfig;
import org.estafette.training.checkpoint.CheckpointStore;
import org.estafette.training.record.summary.Summary;
import org.estafette.training.security.KeyFolderGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs on processes that are killed and cut off, through the test kit. */
@Timeout(300)
@Tag("nightly")
final class FaultyProcessesTest {
  @TempDir Path dir;

  private final List<String> output = new ArrayList<>();
  private final List<ProcessHandle> processes = new ArrayList<>();
  private Set<Path> shared = Set.of();

  /** The workers are slowed down, so that they leave the processors to a JVM that is starting. */
  private TrainingConfig endless(int workers) {
    return TrainingConfig.tiny()
        .set("tokens", 100_000_000)
        .set("workers.count", workers)
        .set("workers.speeds", Collections.nCopies(workers, 0.3))
        .set("workers.timeout", "5s")
        .folder(dir.resolve("run"))
        .onMessage(output::add);
  }

  /** Finds the run's first process, and notes what must be gone after the test. */
  private ProcessHandle launcher(int children) throws IOException {
    ProcessHandle launcher = launcherOf(dir.resolve("run"));
    processes.addAll(Programs.working(launcher.descendants()));
    assertThat(processes).hasSize(children);
    processes.add(launcher);
    shared = Programs.shared(launcher);
    assertThat(shared).isNotEmpty();
    return launcher;
  }

  @AfterEach
  void shouldLeaveNothingBehind() {
    assertThat(processes).noneMatch(ProcessHandle::isAlive);
    assertThat(shared).noneMatch(Files::exists);
  }

  private static boolean has(ProcessHandle process, String argument) {
    Path line = Path.of("/proc", Long.toString(process.pid()), "cmdline");
    return Uncheck.get(() -> Files.readString(line)).contains("\0" + argument + "\0");
  }

  static ProcessHandle launcherOf(Path run) {
    return ProcessHandle.current()
        .children()
        .filter(p -> has(p, "--out=" + run))
        .findFirst()
        .orElseThrow();
  }

  static ProcessHandle child(ProcessHandle parent, String key) {
    return parent.descendants().filter(p -> has(p, key)).findFirst().orElseThrow();
  }

  /** Lowers the budget to a few more rounds, and again if the run had passed that by then. */
  static long finishSoon(Path run) {
    return await()
        .atMost(Duration.ofSeconds(100))
        .until(
            () -> {
              String status = InProcessCli.call("status", "--run", run.toString(), "--json").out();
              long budget = new ObjectMapper().readTree(status).path("tokens").asLong() + 2000;
              return InProcessCli.call("change", "--run", run.toString(), "tokens=" + budget)
                          .status()
                      == 0
                  ? budget
                  : 0;
            },
            budget -> budget > 0);
  }

  private static void awaitPushes(TestRun run, int workers) throws Exception {
    for (int i = 0; i < workers; i++) {
      run.await(RunEvent.of("worker-" + i, "applied"));
    }
  }

  private static RunHistory finished(TestRun run) throws Exception {
    RunHistory history = run.finish();
    assertThat(history.result().finished()).isTrue();
    assertThat(history.violations()).isEmpty();
    return history;
  }

  @Test
  void shouldReplaceAWorkerThatIsKilledFromOutsideAndEndWell() throws Exception {
    Path keys = dir.resolve("keys");
    KeyFolderGenerator.create(keys, List.of(), 9, false);
    try (TestRun run = TestRun.onProcesses(endless(2).set("security.keys", keys))) {
      awaitPushes(run, 2);
      assertThat(child(launcher(2), "process-0").destroyForcibly()).isTrue();
      run.await(e -> e.kind().equals("restarted"));
      awaitPushes(run, 2);
      finishSoon(run.folder());

      assertThat(finished(run).result().summary().workerRestarts()).isEqualTo(1);
    }
  }

  @Test
  void shouldReplaceAStageThatIsKilledAndEndWell() throws Exception {
    TrainingConfig config =
        endless(1)
            .set("stages.count", 2)
            .set("model.gpt.layers", 2)
            .set("workers.timeout", "10m"); // So that the other stage waits for the replacement.
    // Stages measure their speed before they train.
    try (TestRun run = TestRun.onProcesses(config).timeout(Duration.ofMinutes(4))) {
      awaitPushes(run, 1);
      assertThat(child(launcher(2), "process-1").destroyForcibly()).isTrue();
      run.await(RunEvent.of("worker-0", "restarted"));
      finishSoon(run.folder());
      finished(run);
    }
    assertThat(String.join("\n", output))
        .containsPattern("stages +1: layer 1 and the output on process-")
        .containsPattern("worker-0 lost: stage . .* on process-1 is gone: its process died")
        .doesNotContain("instead of 2");
  }

  @Test
  void shouldInjectPlannedFaultsIntoWorkerProcesses() throws Exception {
    Path plan =
        Files.writeString(
            dir.resolve("plan.conf"),
            """
            faults { seed = 4, list = [
              { kind = lose, probability = 0.05, at = 0, seconds = 1h }
              { kind = corrupt, probability = 0.05, at = 0, seconds = 1h }
              { kind = duplicate, probability = 0.2, at = 0, seconds = 1h }
              { kind = kill, who = worker-1, at-version = 6, downtime = 500ms }
              { kind = freeze, who = worker-0, at-version = 8, seconds = 1 }
            ] }
            """);
    try (TestRun run =
        TestRun.onProcesses(
            endless(2)
                .set("faults.plan", plan)
                .set("workers.await-nodes", 2)
                .set("workers.timeout", "300ms"))) {
      assertThat(run.await(RunEvent.of("kill", "ended")).text())
          .startsWith("worker-1 is back after");
      launcher(2);
      finishSoon(run.folder());
      RunHistory history = finished(run);

      assertThat(history.faults()).hasSize(5).allMatch(RunHistory.Fault::carriedOut);
      assertThat(history.result().summary().workerRestarts()).isEqualTo(1);
    }
  }

  @Test
  void shouldRepairTheTreeAroundAnInnerWorkerThatIsKilledAndAttachItsReplacement()
      throws Exception {
    try (TestRun run =
        TestRun.onProcesses(
            endless(3)
                .set("strategy", "relay")
                .set("relay.timeout", "5s")
                .set("topology.kind", "chain"))) {
      awaitPushes(run, 3);
      launcher(3);
      run.inject("kind = kill, who = worker-1");
      run.await(
          RunEvent.of("worker-0", "note")
              .and(RunEvent.saying("neighbours are now worker-2 (epoch 2)")));
      run.await(
          RunEvent.of("worker-0", "note")
              .and(RunEvent.saying("neighbours are now worker-1 (epoch 3)")));
      awaitPushes(run, 3);
      long budget = finishSoon(run.folder());
      Summary summary = finished(run).result().summary();

      assertThat(summary.workerRestarts()).isEqualTo(1);
      assertThat(summary.exchanges().repairs()).isEqualTo(1);
      assertThat(summary.exchanges().generation()).isEqualTo(3);
      assertThat(summary.tokens()).isGreaterThanOrEqualTo(budget);
    }
  }

  @Test
  void gossipShouldGiveUpAnIsolatedNodeAndTakeItBack() throws Exception {
    TrainingConfig config =
        endless(3)
            .set("strategy", "gossip")
            .set("gossip.timeout", "5s")
            .set("cluster.failure-detection", "quick");
    try (TestRun run = TestRun.onProcesses(config)) {
      awaitPushes(run, 3);
      launcher(3);
      run.inject("kind = isolate, who = process-1, seconds = 20");
      run.await(RunEvent.saying("cannot be reached"));
      String worker = run.await(e -> e.kind().equals("lost")).subject();
      run.await(RunEvent.of(worker, "restarted"));
      awaitPushes(run, 3);
      RunHistory history = run.stop();

      assertThat(history.violations()).isEmpty();
      assertThat(history.messages().applied()).isPositive();
      assertThat(history.result().summary().exchanges().repairs()).isPositive();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"kind = kill, who = server", "kind = isolate, who = server, seconds = 60"})
  void aStandbyShouldTakeOver(String fault) throws Exception {
    TrainingConfig config =
        endless(1).set("checkpoint.every", "1s").set("cluster.failure-detection", "quick");
    try (TestRun run = TestRun.onProcesses(config, 1)) {
      run.await(RunEvent.of("run", "checkpoint"));
      launcher(3);
      run.inject(fault);
      run.await(RunEvent.saying("server of epoch 2"));
      awaitPushes(run, 1);
      run.inject("kind = slow, who = worker-0, factor = 2, seconds = 1");
      RunHistory history = run.stop();

      assertThat(history.violations()).isEmpty();
      assertThat(history.messages().servers()).isEqualTo(2);
      assertThat(history.result().finished()).isFalse();
      assertThat(CheckpointStore.verify(history.result().checkpoint()).ok()).isTrue();
    }
  }
}
