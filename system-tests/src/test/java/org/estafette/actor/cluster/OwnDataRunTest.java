package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.feed.DataUse;
import org.estafette.training.monitor.WorkCounts;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.TestKeys;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A run that a node joins with data of its own. */
@Tag("system")
@Timeout(180)
final class OwnDataRunTest {
  @TempDir Path dir;

  @Test
  void theNodesStepsShouldComeOnTopOfTheRuns() throws Exception {
    check("async");
  }

  @ParameterizedTest
  @ValueSource(strings = {"sync", "gossip", "relay"})
  @Tag("nightly")
  void soTheyShouldWithEveryStrategy(String strategy) throws Exception {
    check(strategy);
  }

  @ParameterizedTest
  @ValueSource(strings = {"gossip", "relay"})
  @Tag("nightly")
  void aRunByTokensWithoutAServerShouldCountTheNodesStepsAndEnd(String strategy) throws Exception {
    try (InvitingRun run = start("strategy", strategy, "tuning", "on", "tokens", "6400")) {
      assertThat(run.parts.feed().shared()).isTrue();
      assertThat(run.coordinator.result().get().finished()).isTrue();
      assertThat(run.monitor.work().otherDataSteps()).isNotEmpty();
      assertThat(run.monitor.work().extraSteps()).isZero();
    }
  }

  private void check(String strategy) throws Exception {
    try (InvitingRun run = start("strategy", strategy, "epochs", "1")) {
      long steps = run.parts.budget().steps();
      assertThat(run.coordinator.result().get().finished()).isTrue();
      WorkCounts work = run.monitor.work();
      assertThat(work.extraSteps()).isBetween(1L, 2 * steps);
      assertThat(work.workerSteps().values()).containsExactlyInAnyOrder(steps, work.extraSteps());
      assertThat(run.coordinator.now().tokens()).isEqualTo(run.parts.config().tokens());
    }
  }

  /** A run with one worker, which the node has joined. */
  private InvitingRun start(String... more) throws Exception {
    Path text = Files.writeString(dir.resolve("run.txt"), "The run's own text.\n".repeat(400));
    Path own = Files.writeString(dir.resolve("own.txt"), "Some other words.\n".repeat(900));
    Map<String, String> settings = TinyRuns.settings(text, InvitingRun.settings(dir, more));
    settings.putAll(
        Map.of("workers.count", "1", "workers.await-nodes", "2", "history.record", "false"));
    if (settings.containsKey("epochs")) {
      settings.remove("tokens");
    }
    RunConfig config = TestKeys.in(ConfigReader.read(null, settings));
    InvitingRun run =
        new InvitingRun(
            dir, 1, _ -> {}, RunBuilder.open(config, DataUse.NEW, ReadProgress.NONE, _ -> {}));
    run.join("laptop", 1, "data.path", own.toString());
    return run;
  }
}
