package org.estafette;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.estafette.training.config.setting.ConfigException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The test kit in virtual time. */
final class TestRunTest {
  private static final TrainingConfig SHORT = TrainingConfig.tiny().set("tokens", 4800);
  private static final TrainingConfig ENDLESS = TrainingConfig.tiny().set("tokens", 1_000_000_000);

  @TempDir Path dir;

  private TestRun start(TrainingConfig config) throws IOException {
    return TestRun.inVirtualTime(config.folder(Files.createTempDirectory(dir, "run")));
  }

  private RunHistory killed(TrainingConfig config) throws Exception {
    try (TestRun run = start(config)) {
      RunEvent push = run.await(RunEvent.of("worker-1", "applied"));
      run.inject("kind = kill, who = worker-1, downtime = 20");
      assertThat(run.await(RunEvent.of("kill", "began")).seconds()).isEqualTo(push.seconds());
      assertThat(run.await(RunEvent.of("kill", "ended")).seconds()).isEqualTo(push.seconds() + 20);
      assertThat(run.await(RunEvent.of("worker-1", "applied")).seconds())
          .isGreaterThan(push.seconds() + 20);
      return run.finish();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"async", "sync", "gossip", "relay"})
  void aFaultShouldStrikeAtOnceAndBeInTheHistory(String strategy) throws Exception {
    RunHistory history = killed(SHORT.set("strategy", strategy));

    assertThat(history.violations()).isEmpty();
    assertThat(history.result().finished()).isTrue();
    assertThat(history.result().summary().workerRestarts()).isEqualTo(1);
    assertThat(history.messages().applied()).isPositive();
    if (history.messages().servers() == 0) {
      assertThat(history.result().summary().exchanges().repairs()).isEqualTo(1);
    }
    assertThat(history.faults())
        .singleElement()
        .satisfies(kill -> {
          assertThat(kill.ended() - kill.began()).isCloseTo(20, within(1e-9));
          assertThat(kill.outcome()).startsWith("worker-1 is back after 20.0 s");
        });
  }

  @Test
  void aSynchronousRoundShouldOutlastALostPush() throws Exception {
    try (TestRun run = TestRun.inVirtualTime(TrainingConfig.tiny().set("strategy", "sync"))) {
      run.await(RunEvent.of("worker-1", "applied"));
      run.inject("kind = cut, from = worker-1, to = server, seconds = 100");
      RunHistory history = run.finish();
      assertThat(history.violations()).isEmpty();
      assertThat(history.result().finished()).isTrue();
    }
  }

  @Test
  void theSameTestShouldGiveTheSameRunAndTellItsListeners() throws Exception {
    List<String> messages = new ArrayList<>();
    List<Progress> progress = new ArrayList<>();
    RunHistory first = killed(SHORT.onMessage(messages::add).onProgress(progress::add));

    assertThat(killed(SHORT).pushes()).isNotEmpty().isEqualTo(first.pushes());
    assertThat(messages).anyMatch(text -> text.startsWith("worker-1 lost"));
    assertThat(progress.getLast().tokens()).isEqualTo(progress.getLast().budget()).isEqualTo(4800);
  }

  @Test
  void aFaultShouldWaitForItsEventItsTimeOrItsVersion() throws Exception {
    try (TestRun run = start(SHORT)) {
      double now = run.await(RunEvent.of("worker-0", "applied")).seconds();
      run.inject("kind = kill, who = worker-1, at = 7, downtime = 1");
      run.injectAt(RunEvent.of("worker-1", "lost"), "kind = freeze, who = worker-2, seconds = 3");
      run.inject("kind = duplicate, probability = 1, at-version = 20, seconds = 1h");
      RunHistory history = run.finish();

      assertThat(history.faults())
          .extracting(RunHistory.Fault::kind)
          .containsExactly("kill", "freeze", "duplicate");
      assertThat(history.faults().get(0).began()).isEqualTo(now + 7);
      assertThat(history.faults().get(1).began())
          .isEqualTo(history.events(RunEvent.of("worker-1", "lost")).getFirst().seconds());
      assertThat(history.faults().get(2).began()).isEqualTo(history.pushes().get(19).seconds());
      assertThat(history.messages().refused()).isPositive();
    }
  }

  @Test
  void aWaitShouldSeeTheEffectsOfAllFaultsSinceTheLastOneAndNothingEarlier() throws Exception {
    try (TestRun run = start(ENDLESS)) {
      run.inject("kind = kill, who = worker-0, downtime = 10");
      run.inject("kind = slow, who = worker-1, factor = 2, seconds = 1");

      assertThat(run.await(e -> e.kind().equals("began")).subject()).isEqualTo("kill");
      assertThat(run.await(e -> e.kind().equals("began")).subject()).isEqualTo("slow");
      assertThat(run.stop().result().finished()).isFalse();
    }
  }

  @Test
  void aFaultShouldNotBeMistakenForAnEarlierOneOfItsKind() throws Exception {
    try (TestRun run = start(ENDLESS)) {
      run.inject("kind = kill, who = worker-2, downtime = never");
      run.inject("kind = cut, from = worker-0, to = server, both = true, seconds = 1");
      assertThatThrownBy(() ->
              run.inject("kind = cut, from = worker-2, to = server, both = true, seconds = 1"))
          .hasMessageContaining("worker-2 is not in the run");
      run.inject("kind = cut, from = worker-1, to = server, seconds = 1");

      assertThat(run.stop().faults())
          .extracting(RunHistory.Fault::carriedOut)
          .containsExactly(true, true, true, false, false, true);
    }
  }

  @Test
  void anIsolatedServerShouldBeReplaced() throws Exception {
    try (TestRun run = start(ENDLESS.set("checkpoint.every", "10s"))) {
      run.inject("kind = isolate, who = server, at = 25, seconds = 10m");
      run.await(RunEvent.saying("cannot be reached"));
      run.await(RunEvent.saying("server of epoch 2"));
      run.await(RunEvent.of("worker-2", "applied"));
      RunHistory history = run.stop();

      assertThat(history.violations()).isEmpty();
      assertThat(history.messages().servers()).isEqualTo(2);
    }
  }

  @Test
  void aWaitThatCannotEndShouldFailWithWhatWasSeen() throws Exception {
    try (TestRun run = start(SHORT)) {
      assertThatThrownBy(() -> run.await(RunEvent.of("worker-1", "lost")))
          .isInstanceOf(AssertionError.class)
          .hasMessageContainingAll(
              "waited for worker-1 lost, but the run has finished",
              "worker-1 applied=10",
              "worker-2 joined",
              run.folder().toString());
      assertThatThrownBy(() -> run.inject("kind = kill, who = worker-0"))
          .hasMessageContaining("is too late");
    }
    try (TestRun run = start(ENDLESS).timeout(Duration.ofSeconds(20))) {
      assertThatThrownBy(() -> run.await(RunEvent.saying("never")))
          .hasMessageContaining("waited 20.0 s for an event that says \"never\"");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"async", "gossip"})
  void aRunWithoutWorkersShouldNotFinishButCanBeStopped(String strategy) throws Exception {
    try (TestRun run = start(SHORT.set("strategy", strategy))) {
      run.await(RunEvent.of("worker-0", "applied"));
      for (int i = 0; i < 3; i++) {
        run.inject("kind = kill, downtime = never, who = worker-" + i);
      }
      assertThatThrownBy(run::finish)
          .isInstanceOf(AssertionError.class)
          .hasMessageContaining("kill began=3");
      assertThat(run.stop().faults()).hasSize(3).allMatch(kill -> kill.ended() == null);
    }
  }

  @Test
  void aFaultWhoseEventNeverCameShouldFailTheTest() throws Exception {
    try (TestRun run = start(SHORT)) {
      run.injectAt(RunEvent.of("worker-7", "joined"), "kind = kill, who = worker-0");
      assertThatThrownBy(run::finish)
          .hasMessageContainingAll("was never injected", "without worker-7 joined");
    }
  }

  @Test
  void whatIsImpossibleShouldBeRefusedWithTheReason() throws Exception {
    try (TestRun run = start(SHORT)) {
      assertThatThrownBy(() -> run.inject("kind = fill-shm, seconds = 1"))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("the simulator has no shared memory");
      assertThatThrownBy(() -> run.inject("kind = kill, who = worker-7"))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContainingAll("worker-7", "worker-2");
      assertThatThrownBy(() -> run.inject("kind = kill, who = wroker-1, at = 5"))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContainingAll("wroker-1", "expected server, or worker-0 to worker-2");
      assertThatThrownBy(() -> run.inject("kind = kill, whom = worker-0"))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("did you mean who?");
      Path folder = run.finish().result().folder();
      assertThatThrownBy(() -> TestRun.inVirtualTime(TrainingConfig.resume(folder)))
          .isInstanceOf(ConfigException.class)
          .hasMessageContaining("cannot be resumed");
    }
  }

  @Test
  void aHistoryThatBreaksAGuaranteeShouldHaveAViolation() throws Exception {
    Path histories = dir.resolve("histories");
    try (TestRun run = start(SHORT.set("history.folder", histories))) {
      assertThat(run.finish().violations()).isEmpty();
      try (Stream<Path> files = Files.list(histories)) {
        Files.copy(files.findFirst().orElseThrow(), histories.resolve("again.jsonl"));
      }
      assertThat(run.finish().violations()).anyMatch(text -> text.startsWith("ONE_EPOCH_ACCEPTS"));
    }
  }

  @Test
  void closingShouldDeleteOnlyAFolderThatNobodyHasNamed() throws Exception {
    TestRun unnamed = TestRun.inVirtualTime(SHORT);
    TestRun named = start(SHORT);
    try (unnamed;
        named) {
      assertThat(unnamed.folder()).isNotEmptyDirectory();
    }
    assertThat(unnamed.folder().getParent()).doesNotExist();
    assertThat(named.folder()).isNotEmptyDirectory();
    assertThatThrownBy(named::finish).isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() -> named.inject("kind = kill, who = worker-0"))
        .isInstanceOf(IllegalStateException.class);
  }
}
