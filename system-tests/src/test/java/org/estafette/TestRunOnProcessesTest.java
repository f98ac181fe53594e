package org.estafette;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.estafette.cli.Programs;
import org.estafette.training.config.setting.ConfigException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The test kit on processes; {@code FaultyProcessesTest} has the long cases. */
@Timeout(150)
@Tag("system")
final class TestRunOnProcessesTest {
  private static final TrainingConfig ENDLESS =
      TrainingConfig.tiny().set("tokens", 1_000_000_000).set("workers.count", 1);

  @Test
  void shouldKillAProcessAndLeaveNothingWhenClosedInMidRun() throws Exception {
    List<Progress> progress = new ArrayList<>();
    Set<ProcessHandle> others = ProcessHandle.current().descendants().collect(Collectors.toSet());
    List<ProcessHandle> processes;
    Set<Path> shared;
    TestRun run = TestRun.onProcesses(ENDLESS.onProgress(progress::add));
    try (run) {
      run.await(RunEvent.of("worker-0", "applied"));
      processes =
          Programs.working(ProcessHandle.current().descendants().filter(p -> !others.contains(p)));
      shared = Programs.shared(processes.getFirst());
      assertThat(processes).hasSize(2);
      assertThatThrownBy(() -> run.inject("kind = kill, who = server"))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("no other node can take over");
      assertThatThrownBy(() -> run.inject("kind = kil"))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("expected one of kill");

      run.inject("kind = kill, who = worker-0, downtime = never");
      run.await(RunEvent.of("worker-0", "lost"));
      await().until(() -> processes.stream().filter(ProcessHandle::isAlive).count() == 1);
    }
    assertThat(processes).noneMatch(ProcessHandle::isAlive);
    assertThat(shared).isNotEmpty().noneMatch(Files::exists);
    assertThat(run.folder()).doesNotExist();
    assertThat(progress).allMatch(p -> p.budget() == 1_000_000_000);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("nightly")
  void shouldStopAFrozenServer(boolean standby) throws Exception {
    try (TestRun run = standby ? TestRun.onProcesses(ENDLESS, 0) : TestRun.onProcesses(ENDLESS)) {
      run.await(RunEvent.of("worker-0", "applied"));
      run.inject("kind = freeze, who = server, seconds = 1h");

      assertThat(run.timeout(Duration.ofSeconds(40)).stop().result().checkpoint()).exists();
    }
  }

  @Test
  void whatTheCommandRefusesShouldBeRefusedWithItsReason() {
    assertThatThrownBy(() -> TestRun.onProcesses(ENDLESS.set("strategy", "gossip"), 1))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("standby");
  }
}
