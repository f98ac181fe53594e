package org.estafette.bench.rewards;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.estafette.bench.finetune.Goal;
import org.estafette.bench.finetune.Results;
import org.estafette.bench.finetune.Workspace;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RewardsReportTest {
  @ParameterizedTest
  @CsvSource({"0.35, met", "0.54, not measured", "NaN, not measured"})
  void shareAndTimeShouldCountOnlyIfTrlHasLearned(
      double untrained, String verdict, @TempDir Path dir)
      throws IOException, InterruptedException {
    Results results = new Results("rewards", dir.resolve("out.json"), Map.of(), false);
    results.add(TaskRows.UNTRAINED, share(untrained));
    results.add("trl-float32-8", share(0.55).put(Results.SECONDS, 250));
    results.add("java-1", share(0.55).put(Results.SECONDS, 20));
    assertThat(new RewardsReport(results).goals())
        .extracting(Goal::verdict)
        .startsWith(verdict, verdict);
  }

  private static ObjectNode share(double share) {
    return Workspace.JSON.createObjectNode().put(TaskRows.SHARE, share);
  }
}
