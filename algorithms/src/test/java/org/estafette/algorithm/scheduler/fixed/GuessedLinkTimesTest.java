package org.estafette.algorithm.scheduler.fixed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.estafette.algorithm.scheduler.Constants.COST_OF_HIDDEN;

import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.scheduler.Round;
import org.junit.jupiter.api.Test;

class GuessedLinkTimesTest {
  private final GuessedLinkTimes exchange = new GuessedLinkTimes();
  private final LocalSteps schedule = new LocalSteps.ByCost(3, 0.3);

  private void measured(double cycle, double training, boolean overlaps) {
    Round round = new Round(1, 1, 0, 0, 1, Double.NaN, 0, 0, false, overlaps, null);
    exchange.measured(round, cycle, training, Double.NaN);
  }

  /** Steps take one second each. */
  private int steps() {
    return schedule.steps(
        new LocalSteps.Situation(
            1,
            1,
            Double.NaN,
            0,
            COST_OF_HIDDEN * exchange.usualSeconds(),
            () -> LocalSteps.Share.WHOLE));
  }

  @Test
  void oneSlowExchangeShouldNotLengthenRounds() {
    measured(300, 3, false);
    assertThat(steps()).isEqualTo(3);
    measured(3, 3, true);
    assertThat(steps()).isEqualTo(3);
  }

  @Test
  void roundsShouldStayAboutAsLongAsTheExchangeAndShrinkWithIt() {
    for (int round = 0; round < 50; round++) {
      measured(Math.max(40, steps()), steps(), true);
      assertThat(steps()).as("round %d", round).isBetween(round == 0 ? 3 : 24, 48);
    }
    for (int round = 0; round < 30; round++) {
      measured(steps(), steps(), true);
    }
    assertThat(steps()).isEqualTo(3);
  }
}
