package org.estafette.lab.reproduce;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.reproduce.MachineTrial.Gain;
import org.estafette.lab.reproduce.MachineTrial.Result;
import org.estafette.lab.reproduce.TimeAlone.End;
import org.junit.jupiter.api.Test;

final class MachineTableTest {
  /** A run of that many seconds, to a loss for which one machine needs 100. */
  private static Result trial(double seconds) {
    TimeAlone alone = new TimeAlone(100, TimeAlone.Limit.EXACT, false);
    return new Result(
        null, new End(100, 1), new Gain(new End(seconds, 1), alone), 0, null, Map.of());
  }

  private static List<Boolean> verdicts(MachineRow row, double... seconds) {
    List<Result> trials = Arrays.stream(seconds).mapToObj(MachineTableTest::trial).toList();
    return MachineTable.claims(new MachineTable.Line(row, 120, trials)).map(Claim::holds).toList();
  }

  @Test
  void aGoodMeanShouldNotHideASeedThatEndsLater() {
    assertThat(verdicts(MachineRow.SLOW, 95, 102)).containsExactly(true, true);
    assertThat(verdicts(MachineRow.SLOW, 95, 103)).containsExactly(true, false);
    assertThat(verdicts(MachineRow.TWO, 50, 55)).containsExactly(true);
  }
}
