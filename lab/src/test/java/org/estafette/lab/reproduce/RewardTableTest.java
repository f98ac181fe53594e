package org.estafette.lab.reproduce;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.estafette.lab.experiment.ExperimentResult;
import org.junit.jupiter.api.Test;

class RewardTableTest {
  private static RewardRuns runs(boolean reached, double first, double second) {
    return new RewardRuns(
        List.of(new TimeToScore(true, first, 100), new TimeToScore(reached, second, 400)));
  }

  private static ExperimentResult ofTwo(RewardRuns together) {
    return new RewardTable(
            0.9, new RewardTrials.Choice(4, 1e-4), runs(true, 40, 40), runs(true, 60, 60), Map.of())
        .of(List.of(new RewardTable.Line(MachineRow.TWO, together, 16)));
  }

  @Test
  void aSpeedupShouldCompareGeometricMeansWithTheBestRunAlone() {
    ExperimentResult result = ofTwo(runs(true, 10, 40));
    assertThat(result.tables().getFirst().rows().getLast())
        .containsExactly("two equal", 2.0, 2.0, 1.39, 1.0, 4.0, 2.5, 3.0, 200L, 20L, 0L);
    assertThat(result.hold()).isTrue();
  }

  @Test
  void aLowSpeedupShouldBeAMeasurementAndNoFailure() {
    ExperimentResult result = ofTwo(runs(true, 80, 80));

    assertThat(result.hold()).isTrue();
    assertThat(ResultFolder.tables(result)).contains("| two equal | 2 | 0.5 |");
  }

  @Test
  void aRunThatEndedBelowTheScoreShouldBeCounted() {
    assertThat(ofTwo(runs(false, 10, 10)).tables().getFirst().rows().getLast()).endsWith(1L);
  }

  @Test
  void oneSeedShouldHaveNoStandardError() {
    RewardRuns one = new RewardRuns(List.of(new TimeToScore(true, 73, 100)));

    assertThat(ofTwo(one).tables().getFirst().rows().getLast().get(3)).isEqualTo("–");
  }
}
