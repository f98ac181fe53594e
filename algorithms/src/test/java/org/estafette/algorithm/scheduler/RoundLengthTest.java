package org.estafette.algorithm.scheduler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import org.estafette.algorithm.pace.LocalSteps;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class RoundLengthTest {
  private static final long LONG_RUN = 100_000;
  private static final LocalSteps SCHEDULE = new LocalSteps.ByCost(1, 0.3);

  private static RoundPlan plan(Timing timing, List<Pace> paces) {
    return new RoundLength(timing, SCHEDULE).plan(paces, LONG_RUN, RoundPlan.NONE);
  }

  private static Pace machine(double step, int parts) {
    return new Pace(step, 0, parts, 0, true, true, Double.POSITIVE_INFINITY, 0, false);
  }

  /** A machine whose step takes a second, and so many others. */
  private static List<Pace> crowd(int count, Pace other) {
    List<Pace> paces = new ArrayList<>(Collections.nCopies(count, other));
    paces.addFirst(other.withStep(1));
    return paces;
  }

  @ParameterizedTest
  @EnumSource(names = {"SYNCHRONOUS", "DEADLINE"})
  void aRoundShouldBeOneStepIfTheOthersCanCutTheirBatches(Timing timing) {
    RoundPlan plan = plan(timing, crowd(7, machine(4, 8)));

    assertThat(plan.steps()).isEqualTo(1);
    assertThat(plan.includes(machine(4, 8))).isTrue();
    assertThat(plan.waits(machine(4, 8))).isFalse();
  }

  @ParameterizedTest
  @EnumSource(names = {"SYNCHRONOUS", "DEADLINE"})
  void aRoundShouldMakeRoomForManyMachinesThatCannot(Timing timing) {
    RoundPlan plan = plan(timing, crowd(7, machine(3, 1)));

    assertThat(plan.steps()).isEqualTo(3);
    assertThat(plan.includes(machine(3, 1))).isTrue();
  }

  @Test
  void noneOfManyEqualMachinesShouldWaitBecauseItsStepsVary() {
    SplittableRandom random = new SplittableRandom(1);
    List<Pace> paces = random.doubles(32, 0.85, 1.15).mapToObj(step -> machine(step, 1)).toList();

    RoundPlan plan = plan(Timing.SYNCHRONOUS, paces);

    assertThat(paces).noneMatch(plan::waits);
    assertThat(plan.waits(machine(1.5, 1))).isTrue();
  }

  @ParameterizedTest
  @EnumSource(names = {"SYNCHRONOUS", "DEADLINE"})
  void theFastestMachineShouldIdleForAtMostAQuarterOfAStep(Timing timing) {
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 500; i++) {
      List<Pace> paces = crowd(1, machine(random.nextDouble(1, 2), 1 << random.nextInt(5)));
      for (int more = random.nextInt(10); more > 0; more--) {
        double step = Math.pow(100, random.nextDouble());
        paces.add(
            new Pace(
                step,
                random.nextDouble(),
                1 << random.nextInt(5),
                0,
                true,
                true,
                Double.POSITIVE_INFINITY,
                0,
                false));
      }

      RoundPlan plan = plan(timing, paces);

      assertThat(plan.steps()).as("%s", paces).isBetween(1, Constants.MOST_STEPS);
      assertThat(plan.seconds() - plan.steps()).as("%s", paces).isBetween(0.0, 0.25 + 1e-5);
      assertThat(plan.includes(paces.getFirst())).isTrue();
      assertThat(plan.waits(paces.getFirst())).isFalse();
    }
  }

  @Test
  void aMachineThatAddsLittleShouldWaitOnlyIfItCannotHaveRoundsOfItsOwn() {
    Pace slow = machine(7, 1);
    RoundPlan synchronous = plan(Timing.SYNCHRONOUS, crowd(1, slow));
    RoundPlan deadline = plan(Timing.DEADLINE, crowd(1, slow));

    assertThat(synchronous.steps()).isEqualTo(1);
    assertThat(synchronous.waits(slow)).isTrue();
    assertThat(deadline.includes(slow)).isFalse();
    assertThat(deadline.waits(slow)).isFalse();
    assertThat(deadline.waits(machine(100, 1))).isTrue();
  }

  @Test
  void theOthersShouldKeepTrainingWhileAMachineThatMustNotWaitTakesItsStep() {
    Pace needed = new Pace(30, 0, 1, 0, true, false, Double.POSITIVE_INFINITY, 0, false);

    RoundPlan plan = plan(Timing.SYNCHRONOUS, crowd(1, needed));

    assertThat(plan.waits(needed)).isFalse();
    assertThat(plan.seconds()).isCloseTo(30, withinPercentage(1));
    assertThat(plan.steps()).isEqualTo(30);
  }

  @ParameterizedTest
  @EnumSource(names = {"SYNCHRONOUS", "DEADLINE"})
  void exchangesShouldTakeNoMoreOfARoundThanTheScheduleAllows(Timing timing) {
    RoundPlan plan =
        plan(
            timing,
            crowd(3, new Pace(1, 0, 8, 10, true, true, Double.POSITIVE_INFINITY, 0, false)));

    assertThat(10 / plan.seconds()).isBetween(0.1, 0.3);
  }

  @Test
  void aStepOfAlmostNoTimeShouldNotOverflowTheLengthsToTry() {
    Pace direct = new Pace(1, 0, 1, 0, true, true, Double.POSITIVE_INFINITY, 0, true);

    assertThat(plan(Timing.SYNCHRONOUS, List.of(machine(1e-12, 1), direct)).steps()).isPositive();
  }

  @Test
  void aShortRunShouldKeepEnoughRounds() {
    List<Pace> paces = crowd(15, machine(4, 1));
    RoundLength length = new RoundLength(Timing.SYNCHRONOUS, SCHEDULE);

    assertThat(length.plan(paces, LONG_RUN, RoundPlan.NONE).steps()).isEqualTo(4);
    assertThat(length.plan(paces, 50, RoundPlan.NONE).steps()).isLessThan(4);
  }

  @Test
  void aSmallChangeOfSpeedShouldNotSwitchBackAndForthBetweenLengths() {
    RoundLength length = new RoundLength(Timing.SYNCHRONOUS, SCHEDULE);
    int changes = 0;
    int changesIfForgetful = 0;
    for (double step = 1; step < 8; step += 0.01) {
      RoundPlan before = plan(Timing.SYNCHRONOUS, crowd(1, machine(step, 1)));
      List<Pace> slower = crowd(1, machine(step + 0.01, 1));
      RoundPlan after = length.plan(slower, LONG_RUN, before);
      changes += after.steps() == before.steps() ? 0 : 1;
      changesIfForgetful += plan(Timing.SYNCHRONOUS, slower).steps() == before.steps() ? 0 : 1;
    }

    assertThat(changes).isLessThan(changesIfForgetful);
  }

  @Test
  void thereShouldBeNoDeadlineThatNobodyCouldShareOrKeep() {
    Pace erratic = new Pace(1, 0, 8, 0, false, true, Double.POSITIVE_INFINITY, 0, false);

    assertThat(plan(Timing.DEADLINE, List.of(machine(1, 8))).common()).isFalse();
    assertThat(plan(Timing.DEADLINE, crowd(3, machine(Double.NaN, 8))).common()).isFalse();
    assertThat(plan(Timing.DEADLINE, crowd(3, erratic)).common()).isFalse();
    assertThat(plan(Timing.FREE, crowd(3, machine(1, 8))).common()).isFalse();
    assertThat(plan(Timing.DEADLINE, crowd(3, machine(1, 8))).includes(erratic)).isFalse();
  }
}
