package org.estafette.cli.train;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.estafette.training.plan.Measure;
import org.estafette.training.sweep.Budget;
import org.estafette.training.sweep.SweepFolder;
import org.estafette.training.sweep.SweepPlan;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
final class TrialRunnerTest {
  @Test
  void aProcessThatCannotStartShouldBeAnErrorOnlyIfTheSweepWasNotInterrupted(@TempDir Path dir)
      throws Exception {
    String missing = dir.resolve("missing").toString();
    SweepPlan plan =
        new SweepPlan(
            missing, List.of(), List.of("seed=1,2"), 1, false, Measure.LOSS, Budget.DEFAULT, null);
    try (SweepFolder folder = SweepFolder.create(dir.resolve("sweep"), plan, null)) {
      TrialRunner runner = new TrialRunner(folder, plan);
      assertThatThrownBy(() -> runner.run(1, 1)).isInstanceOf(IOException.class);
      runner.stop();
      assertThat(runner.run(1, 1)).isEmpty();
    }
  }
}
