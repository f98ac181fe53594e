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
import org.estafette.training.run.RunParts;
import org.estafette.training.run.TestKeys;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A run by epochs that a node joins with data of its own. */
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

  private void check(String strategy) throws Exception {
    Path text = Files.writeString(dir.resolve("run.txt"), "The run's own text.\n".repeat(400));
    Path own = Files.writeString(dir.resolve("own.txt"), "Some other words.\n".repeat(900));
    Map<String, String> settings =
        TinyRuns.settings(
            text,
            InvitingRun.settings(
                dir,
                "strategy",
                strategy,
                "epochs",
                "1",
                "workers.count",
                "1",
                "workers.await-nodes",
                "2",
                "history.record",
                "false"));
    settings.remove("tokens");
    RunConfig config = TestKeys.in(ConfigReader.read(null, settings));
    RunParts parts = RunBuilder.open(config, DataUse.NEW, ReadProgress.NONE, _ -> {});
    long steps = parts.budget().steps();
    try (InvitingRun run = new InvitingRun(dir, 1, _ -> {}, parts)) {
      run.join("laptop", 1, "data.path", own.toString());

      assertThat(run.coordinator.result().get().finished()).isTrue();
      WorkCounts work = run.monitor.work();
      assertThat(work.extraSteps()).isBetween(1L, 2 * steps);
      assertThat(work.workerSteps().values()).containsExactlyInAnyOrder(steps, work.extraSteps());
      assertThat(run.coordinator.now().tokens()).isEqualTo(parts.config().tokens());
    }
  }
}
