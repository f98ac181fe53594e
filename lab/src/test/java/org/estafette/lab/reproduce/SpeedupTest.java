package org.estafette.lab.reproduce;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult.Series;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SpeedupTest {
  private static VirtualRun run(double seconds, double loss) {
    return new VirtualRun(loss, seconds, 0, new Series("", List.of(), List.of()), List.of());
  }

  @Test
  void theBaselineShouldInterpolateBetweenTheBestRunsAndNeverExtrapolate() {
    Baseline alone = new Baseline();
    List.of(run(400, 2.5), run(100, 3), run(400, 2), run(400, 2.2)).forEach(alone::add);

    assertThat(alone.secondsTo(2.5)).isEqualTo(200);
    assertThat(alone.secondsTo(1)).isEqualTo(400);
    assertThat(alone.secondsTo(4)).isEqualTo(100);
    assertThat(alone.secondsTo(Double.NaN)).as("a run that diverged").isEqualTo(100);
  }

  @Test
  void workersAndTheirBoundShouldHaveTheSameTime(@TempDir Path dir) throws Exception {
    FileRuns runs =
        new FileRuns("speedup", TinyRuns.text(dir).toString(), new Effort(true, 0), _ -> {});
    runs.run(
        cell -> cell.matches("4 (equal|distant) workers, async|4 unequal workers, bound"),
        12 / 600.0);

    assertThat(runs.mean("4 equal workers, async").seconds()).isEqualTo(12);
    assertThat(runs.mean("4 unequal workers, bound").seconds()).isEqualTo(12);
    assertThat(runs.mean("4 distant workers, async").seconds()).isGreaterThan(12);
  }
}
