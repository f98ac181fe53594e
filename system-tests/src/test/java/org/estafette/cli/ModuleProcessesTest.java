package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.estafette.RunEvent;
import org.estafette.RunHistory;
import org.estafette.TestRun;
import org.estafette.TrainingConfig;
import org.estafette.training.checkpoint.CheckpointStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Module servers as processes that are killed. */
@Timeout(900)
@Tag("nightly")
final class ModuleProcessesTest {
  private static final Duration PATIENCE = Duration.ofMinutes(5);

  @TempDir Path dir;
  private final List<String> output = new ArrayList<>();

  /** The one worker is slowed down, so that it leaves the processors to the JVMs that start. */
  private TrainingConfig config() {
    return TrainingConfig.tiny()
        .set("paths.modules", "2x2")
        .set("paths.servers", 2)
        .set("paths.patience", "5m")
        .set("model.gpt.layers", 2)
        .set("tokens", 100_000_000)
        .set("workers.count", 1)
        .set("workers.speeds", List.of(0.3))
        .folder(dir.resolve("run"))
        .onMessage(output::add);
  }

  private static void awaitPushes(TestRun run) throws Exception {
    for (int i = 0; i < 3; i++) {
      run.await(RunEvent.of("worker-0", "applied"));
    }
  }

  /** Saves a checkpoint, lets the run go past it, and returns its version. */
  private long save(TestRun run) throws Exception {
    awaitPushes(run);
    String folder = run.folder().toString();
    await()
        .atMost(PATIENCE)
        .until(() -> InProcessCli.call("checkpoint", "now", "--run", folder).status() == 0);
    run.await(RunEvent.saying("is saved in"));
    awaitPushes(run);
    return newestVersion();
  }

  private long newestVersion() throws IOException {
    return new CheckpointStore(dir.resolve("run/checkpoints"), 9).latest().checkpoint().version();
  }

  /** Waits until the run goes on from that version, and stops it, which must save a later one. */
  private RunHistory goOnAndStop(TestRun run, long saved) throws Exception {
    run.await(RunEvent.saying("server of epoch 2 goes on from version " + saved));
    awaitPushes(run);
    List<ProcessHandle> children =
        Programs.working(FaultyProcessesTest.launcherOf(run.folder()).descendants());
    RunHistory history = run.stop();
    assertThat(history.result().finished()).isFalse();
    assertThat(history.violations()).isEmpty();
    assertThat(history.events(RunEvent.saying("holds 0-1, 1-1"))).isNotEmpty();
    assertThat(newestVersion()).isGreaterThan(saved);
    assertThat(children).noneMatch(ProcessHandle::isAlive);
    return history;
  }

  @Test
  void shouldReplaceAKilledServerAndResumeWithAnotherNumber() throws Exception {
    long tokens;
    try (TestRun run = TestRun.onProcesses(config()).timeout(PATIENCE)) {
      long saved = save(run);
      ProcessHandle launcher = FaultyProcessesTest.launcherOf(run.folder());
      assertThat(FaultyProcessesTest.child(launcher, "modules-1").destroyForcibly()).isTrue();
      tokens = goOnAndStop(run, saved).result().summary().tokens();
      assertThat(String.join("\n", output))
          .containsPattern("modules   modules-1 \\(.*\\) is lost with 0-1, 1-1: its process died")
          .contains("to the checkpoint of version " + saved);
    }

    long interrupted = newestVersion();
    TrainingConfig resumed =
        TrainingConfig.resume(dir.resolve("run"))
            .set("tokens", tokens + 320)
            .set("paths.servers", 4);
    try (TestRun run = TestRun.inThisJvm(resumed)) {
      RunHistory history = run.finish();
      assertThat(history.result().finished()).isTrue();
      assertThat(history.events())
          .anyMatch(e -> e.text().matches(".*modules-3 \\(.*\\) holds 1-1.*"));
    }
    assertThat(newestVersion()).isEqualTo(interrupted + 2);
  }

  @Test
  void shouldFillTheServersAgainAfterAFailover() throws Exception {
    try (TestRun run = TestRun.onProcesses(config(), 0).timeout(PATIENCE)) {
      long saved = save(run);
      run.inject("kind = kill, who = server");
      goOnAndStop(run, saved);
    }
  }
}
