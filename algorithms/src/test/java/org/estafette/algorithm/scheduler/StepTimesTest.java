package org.estafette.algorithm.scheduler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.assertj.core.api.Assertions.withinPercentage;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class StepTimesTest {
  private static final int WARM = 100;

  private final StepTimes times = new StepTimes();

  private Pace pace() {
    return times.pace(32, true, WARM, 0);
  }

  private void steps(int rounds, double... seconds) {
    for (int i = 0; i < rounds; i++) {
      times.record(Work.whole(1), seconds[i % seconds.length], 0);
    }
  }

  @Test
  void theFirstRoundShouldGiveTheTimeOfAWholeStep() {
    assertThat(pace().known()).isFalse();

    times.record(new Work(3, 0.25), 1.5, 0);

    assertThat(times.step()).isEqualTo(2);
  }

  @Test
  void aSmallChangeShouldBeSmoothedAndALargeOneTakenAtOnce() {
    steps(1, 20);
    steps(1, 1);
    assertThat(times.step()).as("after a cold start").isEqualTo(1);

    steps(1, 1.5);
    assertThat(times.step()).isStrictlyBetween(1.0, 1.25);
    steps(30, 1.5);
    assertThat(times.step()).isCloseTo(1.5, within(0.01));
  }

  @ParameterizedTest
  @ValueSource(doubles = {0, -1, Double.NaN, Double.POSITIVE_INFINITY})
  void anImpossibleTimeShouldChangeNothing(double seconds) {
    steps(5, 2);
    Pace before = pace();

    times.record(new Work(1, 0.5), seconds, 0);

    assertThat(pace()).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(doubles = {0, 0.4, 1})
  void batchesOfTwoSizesShouldTellTheFixedCost(double fixed) {
    for (int round = 0; round < 40; round++) {
      double share = round % 2 == 0 ? 1 : 0.25;
      times.record(new Work(2, share), 2 * 3 * (fixed + (1 - fixed) * share), 0);
    }

    assertThat(pace().fixedShare()).isCloseTo(fixed, within(0.01));
    assertThat(times.step()).isCloseTo(3, withinPercentage(1));
  }

  @Test
  void aMachineWhoseTimeIsMostlyFixedShouldNotBeCutDownToOneSample() {
    Pace real = new Pace(1.2, 0.7, 32, 0, true, true, Double.POSITIVE_INFINITY, 0, false);
    Work work = Work.whole(1);
    for (int round = 0; round < 50; round++) {
      times.record(work, real.seconds(work), 0);
      work = pace().fit(1);
      assertThat(work).as("round %d", round).isNotNull();
    }

    assertThat(work.share()).isCloseTo(real.fit(1).share(), within(0.1));
  }

  @Test
  void aFixedCostShouldFadeWhileOnlyWholeBatchesAreSeen() {
    times.record(new Work(1, 0.25), 1, 0);
    steps(1, 1);
    assertThat(pace().fixedShare()).isGreaterThan(0.3);

    steps(300, 1);

    assertThat(pace().fixedShare()).isLessThan(0.05);
  }

  @Test
  void updatesThatKeepBeingHeldUpShouldMakeAMachineUnpunctual() {
    steps(10, 1);

    for (int i = 0; i < 10; i++) {
      times.record(Work.whole(1), 1, 0.3);
    }

    assertThat(pace().punctual()).isFalse();
  }

  @Test
  void onlyTimesThatKeepVaryingShouldMakeAMachineUnpunctual() {
    steps(10, 1);
    steps(1, 50);
    assertThat(pace().punctual()).as("after one pause").isTrue();

    steps(20, 0.5, 1.4);
    assertThat(pace().punctual()).isFalse();

    steps(20, 1);
    assertThat(pace().punctual()).isTrue();
  }

  @Test
  void onePauseShouldNotMakeAMachineUnpunctualAfterwardsEither() {
    steps(10, 1);
    steps(1, 50);
    for (int round = 0; round < 5; round++) {
      steps(1, 1);
      assertThat(pace().punctual()).as("%d rounds later", round + 1).isTrue();
    }
  }

  @Test
  void briefAndColdStepsShouldNeitherCutTheBatchNorMakeAMachineWait() {
    times.set(0.01);
    assertThat(pace()).extracting(Pace::parts, Pace::mayWait).containsExactly(1, false);

    times.set(3.9);
    assertThat(times.pace(32, true, 0, 0))
        .extracting(Pace::parts, Pace::mayWait)
        .containsExactly(1, false);
    assertThat(pace()).extracting(Pace::parts, Pace::mayWait).containsExactly(32, true);
    assertThat(times.pace(32, false, WARM, 0).mayWait()).isFalse();
  }

  @Test
  void aRoundThatIsStillOutShouldOnlyEverMakeAMachineSlower() {
    assertThat(times.pace(32, true, WARM, 5).step()).isEqualTo(5);
    steps(1, 2);

    assertThat(times.pace(32, true, WARM, 1).step()).isEqualTo(2);
    assertThat(times.pace(32, true, WARM, 5).step()).isEqualTo(5);
  }

  @Test
  void savedTimesShouldGoOnAlikeAndForgottenOnesLikeNew() {
    steps(3, 1, 1.4);
    times.record(new Work(1, 0.5), 0.8, 0);
    StepTimes restored = new StepTimes();
    restored.set(times.step());
    restored.restore(times.state());

    times.record(new Work(1, 0.25), 0.6, 0);
    restored.record(new Work(1, 0.25), 0.6, 0);
    assertThat(restored.pace(32, true, WARM, 0)).isEqualTo(pace());

    times.forget();
    assertThat(times.step()).isNaN();
    assertThat(times.state()).isEqualTo(new StepTimes().state());
  }
}
