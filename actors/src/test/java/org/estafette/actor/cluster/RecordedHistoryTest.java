package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.estafette.training.history.CombinedHistory;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A run of actors writes its history, which satisfies all invariants. This is the one real cluster
 * among the unit tests.
 */
@Timeout(90)
final class RecordedHistoryTest {
  @TempDir Path dir;

  private TinyCluster train(Path folder, String... settings) throws Exception {
    try (RunParts parts = TinyRuns.parts(TinyRuns.text(dir), settings)) {
      return new TinyCluster(parts, folder, 2);
    }
  }

  @Test
  void theHistoryOfARunShouldKeepTheGuarantees() throws Exception {
    Path folder = Files.createDirectories(dir.resolve("run"));
    CombinedHistory.Verdict v =
        train(folder, "history.record", "true", "history.vectors", "true").history();
    assertThat(v.files()).isEqualTo(1);
    assertThat(v.killed()).isZero();
    assertThat(v.servers()).isEqualTo(1);
    assertThat(v.inferred()).isZero();
    try (Stream<Path> files = Files.list(folder.resolve("history"))) {
      assertThat(Files.readString(files.findFirst().orElseThrow()))
          .contains("\"vector\":\"")
          .endsWith("\"}\n");
    }
  }

  @Test
  void theHistoryOfSynchronousRoundsShouldHoldToo() throws Exception {
    Path folder = Files.createDirectories(dir.resolve("run"));
    train(folder, "history.record", "true", "strategy", "sync").history();
  }

  @Test
  void noHistoryShouldBeWrittenByDefault() throws Exception {
    Path folder = Files.createDirectories(dir.resolve("run"));
    train(folder);
    assertThat(folder.resolve("history")).doesNotExist();
  }
}
