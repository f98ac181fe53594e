package org.estafette.algorithm.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.scheduler.Link;
import org.junit.jupiter.api.Test;

class OverlapEstimatorTest {
  private final OverlapEstimator exchange = new OverlapEstimator();
  private final LocalSteps schedule = new LocalSteps.ByCost(3, 0.3);

  /** Steps take one second each. */
  private int steps() {
    return schedule.steps(
        new LocalSteps.Situation(
            1,
            1,
            Double.NaN,
            0,
            Link.COST_OF_HIDDEN * exchange.seconds(),
            () -> LocalSteps.Share.WHOLE));
  }

  @Test
  void oneSlowExchangeShouldNotLengthenRounds() {
    exchange.measured(300, 3, false);
    assertThat(steps()).isEqualTo(3);
    exchange.measured(3, 3, true);
    assertThat(steps()).isEqualTo(3);
  }

  @Test
  void roundsShouldStayAboutAsLongAsTheExchangeAndShrinkWithIt() {
    for (int round = 0; round < 50; round++) {
      exchange.measured(Math.max(40, steps()), steps(), true);
      assertThat(steps()).as("round %d", round).isBetween(round == 0 ? 3 : 24, 48);
    }
    for (int round = 0; round < 30; round++) {
      exchange.measured(steps(), steps(), true);
    }
    assertThat(steps()).isEqualTo(3);
  }
}
