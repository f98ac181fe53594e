package org.estafette.training.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;

final class SettledTimeTest {
  private double now;
  private double longest = 15;

  /** Steps take 0.3 s while the compiler works, and then 0.01 s. */
  private double timed(double compiling) {
    return SettledTime.of(
        () -> now += now < compiling ? 0.3 : 0.01,
        longest,
        () -> now,
        () -> Math.min(now, compiling));
  }

  @Test
  void stepsThatAreEquallySlowShouldNotCountWhileTheCompilerWorks() {
    assertThat(timed(5)).isCloseTo(0.01, within(1e-6));
    assertThat(now).isLessThan(7);
  }

  @Test
  void aStepThatIsFastAtOnceShouldBeTimedWithinASecond() {
    assertThat(timed(0)).isCloseTo(0.01, within(1e-6));
    assertThat(now).isLessThan(1);
  }

  @Test
  void aStepThatDoesNotSettleShouldHaveNoTime() {
    assertThat(timed(100)).isNaN();
    assertThat(now).isLessThan(16);
  }

  @Test
  void aShortTrialShouldEndWithTheStepThatPassesItsLimit() {
    longest = 2;
    assertThat(timed(5)).isNaN();
    assertThat(now).isBetween(2.0, 2.3);
  }
}
