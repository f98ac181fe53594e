package org.estafette.algorithm.guard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.SplittableRandom;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.server.ServerPlan;
import org.estafette.algorithm.server.TwoWorkers;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.StepScale;
import org.estafette.testing.Guards;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rounds whose rewards were all equal are no faults. */
class RoundsWithoutGradientTest {
  private static final GuardPlan REWARDS =
      GuardPlan.STANDARD.withRewards(new GuardPlan.Rewards(8, false));

  private static TwoWorkers withAdam() {
    return new TwoWorkers(
        TwoWorkers.plan(1000, true)
            .with(REWARDS)
            .with(LearningRate.constant(1), StepScale.NORMALIZED),
        false);
  }

  private static TwoWorkers run(GuardPlan guard, boolean synchronous) {
    return new TwoWorkers(
        TwoWorkers.plan(1000, true)
            .with(guard)
            .with(LearningRate.constant(1), StepScale.PROPORTIONAL),
        synchronous);
  }

  @ParameterizedTest
  @CsvSource({"false, 0", "true, 0", "false, 1e-9", "true, 1e-9"})
  void theyShouldCountAsTrainedAndSetNoNorm(boolean synchronous, double leftByRounding) {
    try (TwoWorkers run = run(REWARDS, synchronous)) {
      for (int i = 0; i < 30; i++) {
        assertThat(run.pushWithoutGradient(0, leftByRounding)).isNull();
        assertThat(i % 3 == 0 ? run.push(1, 1) : run.pushWithoutGradient(1, leftByRounding))
            .isNull();
      }
      assertThat(run.rig.server.state().localSteps()).isEqualTo(60);
      assertThat(run.rig.effects.decisions(Decision.Outlier.class)).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyTheRateShouldLimitIntermittentGradients(boolean synchronous) {
    ServerPlan plan =
        TwoWorkers.plan(1000, true)
            .with(GuardPlan.STANDARD.withRewards(new GuardPlan.Rewards(8, true)))
            .with(LearningRate.constant(1), StepScale.NORMALIZED);
    try (TwoWorkers run = new TwoWorkers(plan, synchronous)) {
      for (int i = 0; i < 30; i++) {
        assertThat(run.push(0, i % 2 * 1e-5)).isNull();
        // After tiny gradients, Adam's step is several times its rate.
        assertThat(run.push(1, i < 20 ? 1e-5 : 4)).isNull();
      }
      assertThat(run.rig.effects.decisions(Decision.Outlier.class)).isEmpty();
      assertThat(run.push(0, 11)).isEqualTo(Refusal.NORM_TOO_LARGE);
    }
  }

  @Test
  void theyShouldNotLowerTheMedianThatARoundIsClippedTo() {
    try (TwoWorkers run =
        run(Guards.clipped(GuardPlan.STANDARD, new Clipping(1, Double.POSITIVE_INFINITY)), true)) {
      run.pushWithoutGradient(0, 0);
      run.push(1, 1);
      assertThat(run.rig.effects.decisions(Decision.Applied.class).getLast().weight())
          .isEqualTo(0.5);
    }
  }

  @Test
  void onlyAnswersShouldCountBeyondTheTokens() {
    try (TwoWorkers steady = run(GuardPlan.STANDARD, false);
        TwoWorkers rewarded = run(REWARDS, false)) {
      assertThat(steady.pushCounting(0, 1, 10)).isNull();
      assertThat(steady.pushCounting(0, 1, 11)).isEqualTo(Refusal.WRONG_SHAPE);
      assertThat(rewarded.pushCounting(0, 1, 80)).isNull();
      assertThat(rewarded.pushCounting(0, 1, 81)).isEqualTo(Refusal.WRONG_SHAPE);
    }
  }

  @Test
  void theyShouldNotEndAQuarantine() {
    try (TwoWorkers run = withAdam()) {
      for (int i = 0; i < 3; i++) {
        assertThat(run.push(0, 20)).isEqualTo(Refusal.NORM_TOO_LARGE);
        run.push(1, 1);
      }
      for (int i = 0; i < 10; i++) {
        assertThat(run.pushWithoutGradient(0, 0)).isEqualTo(Refusal.QUARANTINED);
      }
      run.train(5);
      assertThat(run.push(0, 1)).isNull();
    }
  }

  @Test
  void zerosShouldBeRefusedIfRewardsDiffered() {
    try (TwoWorkers run = withAdam()) {
      run.train(1);
      assertThat(run.push(0, 0)).isEqualTo(Refusal.ONLY_ZEROS);
    }
  }

  @Test
  void theMedianShouldLimitStepsOfUnknownLength() {
    try (TwoWorkers run = run(REWARDS, false)) {
      run.train(8);
      assertThat(run.push(0, 100)).isEqualTo(Refusal.NORM_TOO_LARGE);
    }
  }

  @ParameterizedTest
  @CsvSource({"false, false", "true, false", "false, true", "true, true"})
  void aWorkerThatAloneHasNoGradientsShouldStopUsingUpProblems(
      boolean synchronous, boolean ownData) {
    try (TwoWorkers run = run(REWARDS, synchronous)) {
      run.rig.server.admit(PeerId.worker(0), ownData, false);
      for (int i = 0; i < 30; i++) {
        run.pushWithoutGradient(0, 0);
        run.push(1, 1);
      }
      assertThat(run.quarantined()).isEqualTo(ownData ? List.of() : List.of(0));
      assertThat(run.rig.server.state().localSteps()).isEqualTo(ownData ? 60 : 42);
    }
  }

  @ParameterizedTest
  @ValueSource(doubles = {0.02, 0.2, 0.5, 0.9})
  void chanceShouldRaiseNoAlarm(double shareWithGradient) {
    SplittableRandom random = new SplittableRandom(1);
    try (TwoWorkers run = withAdam()) {
      for (int i = 0; i < 900; i++) {
        int slot = random.nextInt(4) == 0 ? 0 : 1;
        assertThat(
                random.nextDouble() < shareWithGradient
                    ? run.push(slot, 1)
                    : run.pushWithoutGradient(slot, 0))
            .isNull();
      }
    }
  }

  @Test
  void onlyACompressedPushShouldHoldStepsOfEarlierRounds() {
    HeldBackSteps steps = new HeldBackSteps();
    steps.add(PeerId.worker(0), 100, true);
    assertThat(steps.add(PeerId.worker(0), 1, true)).isEqualTo(76);
    assertThat(steps.add(PeerId.worker(1), 1, true)).isEqualTo(1);
    assertThat(steps.add(PeerId.worker(0), 1, false)).isEqualTo(1);
  }
}
