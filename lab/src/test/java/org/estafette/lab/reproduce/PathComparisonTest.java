package org.estafette.lab.reproduce;

import static org.assertj.core.api.Assertions.assertThat;

import org.estafette.lab.experiment.Experiment;
import org.estafette.lab.experiment.ExperimentResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PathComparisonTest {
  @Test
  @Tag("nightly")
  void pathsShouldBeatADenseModelOfTheirSize() {
    ExperimentResult result =
        PathComparison.of(new FileRuns("paths", "", new Experiment.Effort(true, 0), _ -> {}));
    assertThat(result.claims()).hasSize(2).allMatch(ExperimentResult.Claim::holds);
  }
}
